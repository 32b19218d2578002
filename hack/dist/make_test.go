package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func runMake(t *testing.T, args ...string) (string, error) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "make", args...)
	command.Dir, command.Env = top, append(os.Environ(), "MAKEFLAGS=")
	output, err := command.CombinedOutput()
	return string(output), err
}

// It is a dry run, which contacts no registry.
func TestMakePublish_ChartRepository(t *testing.T) {
	for variables, charts := range map[string]string{
		"REGISTRY=registry.invalid/team":                           "registry.invalid/team/charts",
		"REGISTRY=registry.invalid/team CHARTS=registry.invalid/a": "registry.invalid/a",
		"REGISTRY=docker.io/team":                                  "docker.io/team",
	} {
		output, err := runMake(t, strings.Fields("--dry-run publish VERSION=v0.2.0 "+variables)...)
		if err != nil {
			t.Fatalf("%s: %v\n%s", variables, err, output)
		}
		beforeBuild, _, _ := strings.Cut(output, "GOOS=linux")
		if !strings.Contains(beforeBuild, "/quorate "+charts+"/quorate "+charts+"/etcd-cluster\n") {
			t.Errorf("%s: %s is not checked before the build:\n%s", variables, charts, output)
		}
		if !strings.Contains(output, "--charts "+charts+" ") {
			t.Errorf("%s: the chart does not go to %s:\n%s", variables, charts, output)
		}
		if !strings.Contains(output, "helm upgrade --install quorate dist/quorate-0.2.0.tgz ") {
			t.Errorf("%s: the Helm command depends on the registry's scheme and login:\n%s", variables, output)
		}
	}
}

// kubectl is a fake, and the steps that compile and install are a dry run.
func TestMakeQuickstart_WithoutRegistry(t *testing.T) {
	for name, tt := range map[string]struct {
		context, nodes, want string
		builds               bool
	}{
		"kind": {"kind-dev", "echo arm64 arm64", `(?s)--ref quorate.dev/quorate:v0.2.0 --arch arm64 .*kube load ` +
			`.*deploy.*go install`, true},
		"kind is stopped": {"kind-dev", "echo refused >&2; exit 1", "refused", false},
		"another cluster": {"production", "echo amd64", "not a kind cluster.*REGISTRY=", false},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write(t, dir+"/kubectl", "case $1 in config) echo "+tt.context+";; get) "+tt.nodes+";; esac")
			// A dry run still executes recursive lines, and deploy's would overwrite bin/deploy.yaml.
			write(t, dir+"/make", `exec make --dry-run --old-file=deploy "$@"`)
			output, err := runMake(t, "quickstart", "PROVIDER=current", "REGISTRY=", "VERSION=v0.2.0",
				"KUBECTL=sh "+dir+"/kubectl", "MAKE=sh "+dir+"/make")
			if (err == nil) != tt.builds || strings.Contains(output, "go build") != tt.builds ||
				!regexp.MustCompile(tt.want).MatchString(output) {
				t.Errorf("got error %v, want %s and builds=%t:\n%s", err, tt.want, tt.builds, output)
			}
		})
	}
}

// The make of macOS, 3.81, always runs the shell with only -c.
func TestMake_FailedCommandStopsRecipeWithoutShellFlags(t *testing.T) {
	extra := filepath.Join(t.TempDir(), "extra.mk")
	write(t, extra, "failing:\n\t@echo started; false | true; echo continued\n")
	output, err := runMake(t, "--file=Makefile", "--file="+extra, ".SHELLFLAGS=-c", "failing")
	if err == nil || !strings.Contains(output, "started") || strings.Contains(output, "continued") {
		t.Errorf("got error %v, want the recipe to stop at the failed pipeline:\n%s", err, output)
	}
}

func TestVersion_DiffersForEachCommit(t *testing.T) {
	script, err := filepath.Abs(top + "hack/make/version.sh")
	if err != nil {
		t.Fatal(err)
	}
	clone, seen := t.TempDir(), map[string]bool{}
	const commit = "git -c user.name=a -c user.email=a@example.com -c commit.gpgSign=false commit -qam change"
	for _, step := range []struct{ change, want string }{
		{"git init -q && echo 1 > file && git add file && " + commit, `v0\.0\.0-\d{14}-g[0-9a-f]{12}`},
		{"echo 2 > file", `v0\.0\.0-\d{14}-g[0-9a-f]{12}-dirty`},
		{commit + " && git tag -f no-version", `v0\.0\.0-\d{14}-g[0-9a-f]{12}`},
		{"git tag v0.2.0", `v0\.2\.0`},
		{"echo 3 > file && " + commit, `v0\.2\.0-1-g[0-9a-f]+`},
	} {
		shell := exec.CommandContext(t.Context(), "sh", "-c", step.change+` && "$0"`, script)
		shell.Dir = clone
		got, err := shell.CombinedOutput()
		if err != nil || !regexp.MustCompile(`^`+step.want+`\n$`).Match(got) || seen[string(got)] {
			t.Errorf("after %s, the version is %s (%v), want a new one like %s", step.change, got, err, step.want)
		}
		seen[string(got)] = true
	}
}

func TestMakeDist_LinksToTheCommitUnlessTheVersionIsItsTag(t *testing.T) {
	head, err := exec.CommandContext(t.Context(), "git", "rev-parse", "--short=12", "HEAD").Output()
	commit := strings.TrimSpace(string(head))
	if err != nil { // a source archive
		commit = "main"
	}
	output, err := runMake(t, "--dry-run", "dist", "VERSION=v99.0.0", "IMG=registry.invalid/quorate")
	if err != nil || !strings.Contains(output, "-X main.revision="+commit) || !strings.Contains(output, "|/blob/"+commit+"/|") {
		t.Errorf("the operator and the alerts do not both link to %s (%v):\n%s", commit, err, output)
	}
}

func TestMakeDist_ChecksImageBeforeBuilding(t *testing.T) {
	output, err := runMake(t, "--dry-run", "dist", "VERSION=v0.2.0")
	check, build := strings.Index(output, "give the image without tag"), strings.Index(output, "bin/kube")
	if check < 0 || build < check {
		t.Errorf("IMG is not checked before the tools are built (%v):\n%s", err, output)
	}
}

func TestMakePublish_SignsChecksums(t *testing.T) {
	const signs = "cosign sign-blob --yes %s--bundle dist/checksums.txt.sigstore.json dist/checksums.txt"
	for sign, want := range map[string]string{"": "", "keyless": fmt.Sprintf(signs, " *"), "my.key": fmt.Sprintf(signs, "--key 'my.key' .*")} {
		output, err := runMake(t, "--dry-run", "publish", "VERSION=v0.2.0", "REGISTRY=registry.invalid/team", "SIGN="+sign)
		if err != nil || strings.Contains(output, "sign-blob") != (sign != "") || !regexp.MustCompile(want).MatchString(output) {
			t.Errorf("SIGN=%s: got error %v, want %q in:\n%s", sign, err, want, output)
		}
	}
}
