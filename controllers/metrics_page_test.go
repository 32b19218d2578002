package controllers

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/controllers/etcdarchive"
	"github.com/quorate/quorate/controllers/etcdbackup"
	"github.com/quorate/quorate/controllers/etcdcluster"
	"github.com/quorate/quorate/controllers/etcduser"
)

var updatePages = flag.Bool("update-pages", false, "rewrite the table of docs/reference/metrics.md instead of comparing it")

// registered is a registry that only remembers what it was given.
type registered struct{ prometheus.Registerer }

var (
	descriptions = make(chan *prometheus.Desc, 1000)
	described    = regexp.MustCompile(
		`^Desc\{fqName: "(\w+)", help: "(.*?)"(?:, unit: ".*?")?, constLabels: \{(.*)\}, variableLabels: \{(.*)\}\}$`)
	constant = regexp.MustCompile(`(\w+)="[^"]*"`)
)

func (registered) MustRegister(collectors ...prometheus.Collector) {
	for _, c := range collectors {
		c.Describe(descriptions)
	}
}

// The page must match the registered metrics in names, labels and help text.
func TestPageOfMetrics_MatchesRegistry(t *testing.T) {
	etcdcluster.NewMetrics(registered{})
	etcdarchive.NewMetrics(registered{})
	etcdbackup.NewMetrics(registered{})
	etcduser.NewMetrics(registered{})
	registerBuildInfo(registered{}, "v1")
	var want []string
	for len(descriptions) > 0 {
		is := (<-descriptions).String()
		m := described.FindStringSubmatch(is)
		if m == nil {
			t.Fatalf("this description cannot be read: %s", is)
		}
		labels := strings.Split(m[4], ",")
		for _, l := range constant.FindAllStringSubmatch(m[3], -1) {
			labels = append(labels, l[1])
		}
		labels = slices.DeleteFunc(labels, func(l string) bool { return l == "" })
		want = append(want, fmt.Sprintf("| `%s` | %s | %s |\n", m[1], strings.Join(labels, ", "), strings.TrimSuffix(m[2], ".")))
	}
	slices.Sort(want)

	const page, head = "../docs/reference/metrics.md", "| --- | --- | --- |\n"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, found := strings.Cut(string(text), head)
	table, after, _ := strings.Cut(rest, "\n\n")
	if !found {
		t.Fatalf("%s has no table", page)
	}
	if *updatePages {
		if err := os.WriteFile(page, []byte(before+head+strings.Join(want, "")+"\n"+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(strings.Join(want, ""), table+"\n"); diff != "" {
		t.Errorf("%s (-operator +page); \"go test ./controllers -run PageOfMetrics -update-pages\" writes it:\n%s", page, diff)
	}
}
