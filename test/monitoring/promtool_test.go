//go:build integration

package monitoring

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"sigs.k8s.io/yaml"
)

// TestAlerts_Promtool runs the cases with promtool, which make test-all unpacks and names in QUORATE_PROMTOOL.
func TestAlerts_Promtool(t *testing.T) {
	t.Parallel()
	promtool := promtool(t)
	rules := alerts(t)
	for _, group := range rules.Groups {
		for i := range group.Rules { // the cases compare all annotations, and these two would only be repeated there
			delete(group.Rules[i].Annotations, "description")
			delete(group.Rules[i].Annotations, "runbook_url")
		}
	}
	text, err := yaml.Marshal(rules)
	if err != nil {
		t.Fatal(err)
	}
	cases, err := os.ReadFile(casesFile)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, content := range map[string][]byte{"alerts.yaml": text, casesFile: cases} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run(t, promtool, dir, "check", "rules", "--lint-fatal", "alerts.yaml")
	run(t, promtool, dir, "test", "rules", casesFile)
	// The monitors, converted to Prometheus's own configuration.
	config, err := Configuration(Root, Place{Targets: dir, TokenFile: casesFile, Rules: "alerts.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "prometheus.yml"), config, 0o600); err != nil {
		t.Fatal(err)
	}
	run(t, promtool, dir, "check", "config", "prometheus.yml")
}

func run(t *testing.T, program, dir string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("promtool %s %s: %v\n%s", args[0], args[1], err, out)
	}
}
