//go:build argocd

package argocd

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// argocd runs a script for an object with the real program that a variable names, and the ConfigMap that users install.
func argocd(t *testing.T, variable, command, object string, args ...string) string {
	t.Helper()
	program := os.Getenv(variable)
	if program == "" {
		t.Fatalf("%s is not set: run make test-argocd", variable)
	}
	patch, err := os.ReadFile(config)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "argocd-cm.yaml")
	const header = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: argocd-cm}\n"
	if err := os.WriteFile(file, append([]byte(header), patch...), 0o600); err != nil {
		t.Fatal(err)
	}
	args = append([]string{"admin", "settings", "resource-overrides", command, object, "--argocd-cm-path", file}, args...)
	output, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("argocd %s: %v\n%s", strings.Join(args, " "), err, output)
	}
	return string(output)
}

func TestCLI_Health(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"EtcdCluster", "EtcdArchive", "EtcdBackup", "EtcdUser"} {
		for _, c := range parse[healthCases](t, kind, "health_test.yaml").Tests {
			got := argocd(t, "QUORATE_ARGOCD", "health", filepath.Join(kinds, kind, c.InputPath))
			if want := "STATUS: " + c.HealthStatus.Status + "\nMESSAGE: " + c.HealthStatus.Message + "\n"; !strings.Contains(got, want) {
				t.Errorf("%s/%s: got %q, want %q", kind, c.InputPath, got, want)
			}
		}
	}
}

// The CLI passes no parameters, and before 3.1 scripts have no actionParams at all.
func TestCLI_Actions(t *testing.T) {
	t.Parallel()
	for _, variable := range []string{"QUORATE_ARGOCD", "QUORATE_ARGOCD_2"} {
		for _, c := range []struct{ kind, input, action, want string }{
			{"EtcdCluster", "running", "restart", `>\s+restartedAt: "?\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`},
			{"EtcdCluster", "running", "pause", `>\s+paused: true`},
			{"EtcdCluster", "paused", "resume", `<\s+paused: true`},
			{"EtcdCluster", "running", "hibernate", `>\s+hibernated: true`},
			{"EtcdCluster", "hibernated", "wake", `<\s+hibernated: true`},
			{"EtcdArchive", "archive", "backup", `(?s)kind: EtcdBackup.*name: argocd-\d{8}-\d{6}\n`},
		} {
			got := argocd(t, variable, "run-action", filepath.Join(kinds, c.kind, "actions/testdata", c.input+".yaml"), c.action)
			if !regexp.MustCompile(c.want).MatchString(got) {
				t.Errorf("%s, %s: the output does not match %s:\n%s", variable, c.action, c.want, got)
			}
		}
	}
}
