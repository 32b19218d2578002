// Package scripts tests the shell scripts of the Makefile with fake commands and temporary directories.
package scripts

import (
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// script returns a script's absolute path. Reading it makes Go's test cache notice changes.
func script(t *testing.T, name string) string {
	t.Helper()
	_, unread := os.ReadFile(name)
	path, err := filepath.Abs(name)
	must(t, errors.Join(unread, err))
	return path
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// files are the bodies of fake commands, or the content of the root cgroup's files.
type files map[string]string

// checkMachine checks a machine that is suitable, apart from the given files. Every command that would inspect the
// real machine is a fake.
func checkMachine(t *testing.T, changed files, env ...string) (string, error) {
	t.Helper()
	dir, all := t.TempDir(), files{
		"go": "echo go1.27.4", "uname": "echo Linux", "id": "echo 0", "apt-get": "", "unshare": "",
		"stat": "echo ext2/ext3", "firewall-cmd": "exit 252", "iptables": "echo -P INPUT ACCEPT", "ip6tables": "", "nft": "",
	}
	maps.Copy(all, changed)
	for name, content := range all {
		if !strings.HasPrefix(name, "cgroup.") {
			content = "#!/bin/sh\n" + content + "\n"
		}
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o700))
	}
	check := exec.CommandContext(t.Context(), script(t, "check-machine.sh"), "kubernetes")
	check.Env = append(env, "PATH="+dir+":/usr/bin:/bin", "QUORATE_TEST_CGROUP="+dir, "QUORATE_KUBE_DIR="+dir+"/a/b")
	output, err := check.CombinedOutput()
	return string(output), err
}

func prints(lines ...string) string { return "cat <<'END'\n" + strings.Join(lines, "\n") + "\nEND" }

func nftTable(family, hook, policy, rule string) string {
	return "table " + family + " filter {\n\tchain first {\n\t\ttype filter hook " + hook + " priority filter; policy " +
		policy + ";\n\t\t" + rule + "\n\t}\n}"
}

func TestCheckMachine(t *testing.T) {
	const (
		accepted  = `iifname "quorate*" accept`
		insert    = `sudo nft insert rule inet filter first iifname '"quorate*"' accept`
		firewalld = "case $1 in --get-default-zone) echo public;; --zone=trusted) echo "
	)
	drops, oldGo := prints("-P INPUT DROP"), files{"go": "echo go1.19.8"}
	for name, tt := range map[string]struct {
		files        files
		env, refusal string
	}{
		"a suitable machine":   {},
		"no root":              {files: files{"id": "echo 1000"}, refusal: "sudo make demo"},
		"macOS":                {files: files{"uname": "echo Darwin"}, refusal: "PROVIDER=current"},
		"an old Go":            {files: oldGo, refusal: "too old"},
		"an old Go under sudo": {files: oldGo, env: "SUDO_UID=1000", refusal: `sudo env "PATH=$PATH" make demo`},

		"a host on cgroup v2":      {files: files{"cgroup.procs": "1\n"}},
		"a container on cgroup v2": {files: files{"cgroup.procs": "1\n", "cgroup.type": "domain"}, refusal: "init/cgroup.procs"},
		"a prepared container":     {files: files{"cgroup.procs": "", "cgroup.type": "domain"}},
		"overlayfs":                {files: files{"stat": `test -e "$4" && echo overlayfs`}, refusal: "QUORATE_KUBE_DIR="},

		"ufw":                {files: files{"iptables": drops}, refusal: "sudo iptables -I INPUT -i quorate+ -j ACCEPT"},
		"ufw, opened":        {files: files{"iptables": prints("-P INPUT DROP", "-A ufw-user-input -i quorate0 -j ACCEPT")}},
		"ufw, not checked":   {files: files{"iptables": drops}, env: "CHECK_FIREWALL=no"},
		"ufw with IPv6":      {files: files{"ip6tables": drops}, env: "IP_FAMILY=ipv6", refusal: "sudo ip6tables -I"},
		"a final REJECT":     {files: files{"iptables": prints("-A INPUT -j REJECT --reject-with x")}, refusal: "iptables -I"},
		"Docker":             {files: files{"iptables": prints("-P FORWARD DROP"), "nft": prints(nftTable("ip", "forward", "drop", ""))}},
		"no firewall tools":  {files: files{"iptables": "exit 127", "nft": "exit 127"}},
		"nftables":           {files: files{"nft": prints(nftTable("inet", "input", "drop", ""))}, refusal: insert},
		"nftables, opened":   {files: files{"nft": prints(nftTable("inet", "input", "drop", accepted))}},
		"nftables, for IPv6": {files: files{"nft": prints(nftTable("ip6", "input", "drop", ""))}},
		"a final drop":       {files: files{"nft": prints(nftTable("inet", "input", "accept", "drop"))}, refusal: insert},
		"one dropped port":   {files: files{"nft": prints(nftTable("inet", "input", "accept", "tcp dport 23 drop"))}},
		"only another table is opened": {
			files: files{"nft": prints(nftTable("ip", "input", "drop", accepted), nftTable("inet", "input", "drop", ""))}, refusal: insert,
		},
		"firewalld":         {files: files{"firewall-cmd": firewalld + ";; esac"}, refusal: "--add-interface=quorate+"},
		"firewalld, opened": {files: files{"firewall-cmd": firewalld + "quorate+;; esac"}},
	} {
		t.Run(name, func(t *testing.T) {
			output, err := checkMachine(t, tt.files, strings.Fields(tt.env)...)
			if (err != nil) != (tt.refusal != "") || !strings.Contains(output, tt.refusal) || err == nil && output != "" {
				t.Errorf("the error is %v, want the refusal %q:\n%s", err, tt.refusal, output)
			}
		})
	}
}

// underSudo runs a recipe in the directory, with the environment that Debian's sudo gives it.
func underSudo(t *testing.T, dir, recipe string) (string, int) {
	t.Helper()
	shell := exec.CommandContext(t.Context(), script(t, "sudo-shell.sh"), "-euo", "pipefail", "-c", recipe)
	shell.Dir, shell.Env = dir, []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "SUDO_UID=4711", "SUDO_GID=4711"}
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // a recipe may signal its process group
	output, _ := shell.CombinedOutput()
	return string(output), shell.ProcessState.ExitCode()
}

func TestSudoShell_AppendsGoToThePath(t *testing.T) {
	output, code := underSudo(t, t.TempDir(), `echo "$PATH"`)
	if code != 0 || !strings.HasPrefix(output, "/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/go/bin") {
		t.Errorf("exit code %d, PATH %s", code, output)
	}
}

func TestSudoShell_ReturnsFiles(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can change a file's owner")
	}
	const build = `mkdir -p bin/image .git; touch bin/image/quorate .git/index; ln -s "$PWD/target" bin/link; touch target; `
	for name, tt := range map[string]struct {
		then        string
		owner, code int
	}{
		"after a success":    {owner: 4711},
		"after a failure":    {then: "exit 3", owner: 4711, code: 3},
		"after Ctrl-C":       {then: "trap 'sleep 0.1; touch bin/log; exit 130' INT; kill -INT 0", owner: 4711, code: 130},
		"in root's checkout": {},
	} {
		dir := t.TempDir()
		must(t, os.Chown(dir, tt.owner, tt.owner))
		if output, code := underSudo(t, dir, build+tt.then); code != tt.code {
			t.Errorf("%s: the exit code is %d, want %d: %s", name, code, tt.code, output)
		}
		written, _ := filepath.Glob(dir + "/*/*")
		for _, path := range append(written, dir+"/bin", dir+"/bin/image/quorate") {
			if got := ownerOf(t, path); got != tt.owner {
				t.Errorf("%s: %s belongs to %d, want %d", name, path, got, tt.owner)
			}
		}
		if ownerOf(t, dir+"/target") != 0 {
			t.Errorf("%s: a link was followed", name)
		}
	}
}

func ownerOf(t *testing.T, path string) int {
	t.Helper()
	var info syscall.Stat_t
	must(t, syscall.Lstat(path, &info))
	return int(info.Uid)
}
