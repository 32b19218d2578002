package monitoring

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/yaml"
)

// history holds the gauges that were scraped at a fixed interval, in promtool's notation.
type history struct {
	name     string
	start    time.Time
	interval time.Duration
	// forbidden selects the alerts that must not occur.
	forbidden string
	scrapes   int
	series    map[string][]string
}

// scrape adds one sample to each series. promtool's clock starts at 0, so timestamps count from the start.
func (h *history) scrape(t *testing.T, metrics prometheus.Gatherer) {
	t.Helper()
	families, err := metrics.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			if m.GetGauge() == nil {
				continue
			}
			name, value := family.GetName()+"{", m.GetGauge().GetValue()
			for _, label := range m.GetLabel() {
				name += fmt.Sprintf("%s=%q,", label.GetName(), label.GetValue())
			}
			if strings.HasSuffix(family.GetName(), "_timestamp_seconds") {
				value -= float64(h.start.Unix())
			}
			name += "}"
			h.series[name] = append(h.samples(name), strconv.FormatFloat(value, 'f', -1, 64))
		}
	}
	h.scrapes++
}

// samples returns a series, marked as stale for the scrapes that lacked it.
func (h *history) samples(name string) []string {
	return append(h.series[name], slices.Repeat([]string{"stale"}, h.scrapes-len(h.series[name]))...)
}

// check has promtool evaluate the shipped alerts after each scrape.
func (h *history) check(t *testing.T) {
	t.Helper()
	type object = map[string]any
	var input []object
	for name := range h.series {
		input = append(input, object{"series": name, "values": strings.Join(h.samples(name), " ")})
	}
	intervals := func(n int) string { return fmt.Sprintf("%ds", n*int(h.interval.Seconds())) }
	first := fmt.Sprintf("min_over_time(timestamp(%s)[%s:%s]) / 3600", h.forbidden, intervals(h.scrapes), intervals(1))
	rules, err := ReadAlerts(Root)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	writeYAML(t, filepath.Join(dir, "alerts.yaml"), rules)
	writeYAML(t, filepath.Join(dir, "history.yaml"), object{
		"rule_files": []string{"alerts.yaml"}, "evaluation_interval": intervals(1),
		"tests": []object{{
			"interval": intervals(1), "input_series": input,
			"promql_expr_test": []object{{"expr": first, "eval_time": intervals(h.scrapes - 1)}},
		}},
	})
	cmd := exec.CommandContext(t.Context(), promtool(t), "test", "rules", filepath.Join(dir, "history.yaml"))
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("alerts %s, each with the hour in which it began: %v\n%s", h.name, err, out)
	}
}

// promtool returns the program that make test-all unpacks.
func promtool(t *testing.T) string {
	t.Helper()
	path := os.Getenv("QUORATE_PROMTOOL")
	if path == "" {
		t.Fatal("QUORATE_PROMTOOL is not set: run make test-all")
	}
	return path
}

func writeYAML(t *testing.T, path string, content any) {
	t.Helper()
	text, err := yaml.Marshal(content)
	if err == nil {
		err = os.WriteFile(path, text, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
