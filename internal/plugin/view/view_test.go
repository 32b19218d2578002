package view_test

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

var update = flag.Bool("update", false, "rewrite the golden files instead of comparing with them")

func TestTextOfACluster(t *testing.T) {
	for name, s := range viewtest.Scenes {
		t.Run(name, func(t *testing.T) {
			c := view.Build(*viewtest.In(name)).Clusters[0]
			if c.State != s.State || c.Act != s.Act || c.Health() != s.Health {
				t.Errorf("%s, act %v, health %d; want %s, %v, %d", c.State, c.Act, c.Health(), s.State, s.Act, s.Health)
			}
			compare(t, name, c.Text(viewtest.Now, 120))
		})
	}
}

func TestTextOfAllClusters(t *testing.T) {
	var all view.Known
	for _, name := range []string{
		"serving", "quorum-lost", "hibernated", "node-away", "upgrading", "waiting-for-a-person",
	} {
		k := viewtest.In(name)
		k.Clusters[0].Name = name
		all.Clusters = append(all.Clusters, k.Clusters[0])
		all.Time, all.Operator = k.Time, k.Operator
	}
	all.Unread = []view.Gap{{What: "clusters in other namespaces", Why: "you may list them in namespace shop only"}}
	o := view.Build(all)
	if o.Health() != 2 {
		t.Errorf("health %d, want that of the worst cluster", o.Health())
	}
	compare(t, "all-clusters", o.Text(120))
}

func compare(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name+".txt")
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(got, "\n")); diff != "" {
		t.Errorf("text of %s (-want, +got; rewrite it with -update):\n%s", name, diff)
	}
}
