package monitoring

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

func alerts(t *testing.T) RuleFile {
	t.Helper()
	rules, err := ReadAlerts(Root)
	if err != nil {
		t.Fatal(err)
	}
	if len(rules.All()) < 15 {
		t.Fatalf("there are only %d alerts", len(rules.All()))
	}
	return rules
}

func TestAlerts_HaveSeverityAndDescription(t *testing.T) {
	t.Parallel()
	for _, a := range alerts(t).All() {
		if !slices.Contains([]string{"critical", "warning", "info"}, a.Labels["severity"]) {
			t.Errorf("%s has the severity %q", a.Alert, a.Labels["severity"])
		}
		if a.Annotations["summary"] == "" || a.Annotations["description"] == "" {
			t.Errorf("%s does not say what is wrong and what that means", a.Alert)
		}
	}
}

func TestAlerts_HaveFiringAndSilentCases(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(casesFile)
	if err != nil {
		t.Fatal(err)
	}
	var cases struct {
		Tests []struct {
			Alerts []struct {
				Name     string `json:"alertname"`
				Expected []any  `json:"exp_alerts"`
			} `json:"alert_rule_test"`
		} `json:"tests"`
	}
	if err := yaml.Unmarshal(text, &cases); err != nil {
		t.Fatal(err)
	}
	fires, silent := map[string]bool{}, map[string]bool{}
	for _, test := range cases.Tests {
		for _, a := range test.Alerts {
			fires[a.Name] = fires[a.Name] || len(a.Expected) > 0
			silent[a.Name] = silent[a.Name] || len(a.Expected) == 0
		}
	}
	for _, a := range alerts(t).All() {
		if !fires[a.Alert] || !silent[a.Alert] {
			t.Errorf("%s: %s has a case that fires: %t, and one that is silent: %t", casesFile, a.Alert, fires[a.Alert], silent[a.Alert])
		}
	}
}

// casesFile has what promtool tests.
const casesFile = "alerts_cases.yaml"

func TestDocs_ListAlertsAndMetrics(t *testing.T) {
	t.Parallel()
	read := func(path string) string {
		text, err := os.ReadFile(filepath.Join(Root, path))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	exprs, page := "", read("docs/operate/monitoring.md")
	for _, a := range alerts(t).All() {
		exprs += a.Expr + "\n"
		if !strings.Contains(page, "| `"+a.Alert+"` |") {
			t.Errorf("docs/operate/monitoring.md does not list %s", a.Alert)
		}
	}
	queries, err := Queries(Root, "shop", "demo")
	if err != nil {
		t.Fatal(err)
	}
	for _, q := range queries {
		exprs += q.Expr + "\n"
	}
	metrics := read("docs/reference/metrics.md")
	for _, name := range regexp.MustCompile(`\bquorate_\w+`).FindAllString(exprs, -1) {
		if !strings.Contains(metrics, "| `"+name+"` |") {
			t.Errorf("an alert or a dashboard uses %s, which the operator does not have", name)
		}
	}
}
