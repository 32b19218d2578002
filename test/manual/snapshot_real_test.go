//go:build integration

package manual

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// The password of root is in a Secret that may be lost with the namespace.
func TestReadSnapshot_NeedsNoPassword(t *testing.T) {
	t.Parallel()
	section, err := Section("operate/copy-data.md", "Read a snapshot on your machine")
	if err != nil {
		t.Fatal(err)
	}
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			saveWithAuthentication(t, minor, filepath.Join(dir, "demo.db"))
			addresses := strings.NewReplacer("127.0.0.1:12379", etcdtest.UnusedAddress(t), "127.0.0.1:12380", etcdtest.UnusedAddress(t))
			steps := Steps(addresses.Replace(section))
			steps = slices.Insert(steps, len(steps)-1, Step{Command: "localctl auth status"})

			printed := paste(t, dir, etcdtest.Programs(t, minor), steps)
			for _, want := range []string{"/checkout/last-order\npaid\n", "Authentication Status: true"} {
				if !strings.Contains(printed, want) {
					t.Errorf("the recipe did not print %q:\n%s", want, printed)
				}
			}
			if left, err := os.ReadDir(dir); err != nil || len(left) != 1 {
				t.Errorf("the recipe left %v (%v), want only the snapshot", left, err)
			}
		})
	}
}

// saveWithAuthentication saves a snapshot of a server that has one key, and requires a login.
func saveWithAuthentication(t *testing.T, minor, file string) {
	t.Helper()
	server := etcdtest.Start(t, minor, t.TempDir())
	for _, command := range []string{
		"put /checkout/last-order paid", "user add root:forgotten", "user grant-role root root", "auth enable",
		"--user=root:forgotten snapshot save " + file,
	} {
		args := append([]string{"--endpoints=" + server.URL(), "--command-timeout=1m"}, strings.Fields(command)...)
		out, err := exec.CommandContext(t.Context(), filepath.Join(etcdtest.Programs(t, minor), "etcdctl"), args...).CombinedOutput()
		if err != nil {
			t.Fatalf("etcdctl %s: %v\n%s", command, err, out)
		}
	}
}

// paste runs the steps in one shell, and returns what it printed. It waits for the programs that they start too.
func paste(t *testing.T, dir, programs string, steps []Step) string {
	t.Helper()
	var script strings.Builder
	for _, step := range steps {
		script.WriteString(step.Command + "\n")
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	bash := exec.CommandContext(ctx, "bash", "-c", script.String()+"wait")
	bash.Dir, bash.Env = dir, []string{"PATH=" + programs + ":" + os.Getenv("PATH")}
	bash.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	bash.Cancel = func() error { return syscall.Kill(-bash.Process.Pid, syscall.SIGKILL) }
	printed, err := bash.CombinedOutput()
	if err != nil {
		t.Fatalf("%v:\n%s", err, printed)
	}
	return string(printed)
}
