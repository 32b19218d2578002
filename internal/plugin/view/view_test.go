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

func TestHealth_HibernatedWithFailingBackups(t *testing.T) {
	c := view.Cluster{State: view.Hibernated, Archives: []view.Archive{{Act: true}}}
	if c.Health() != 1 {
		t.Errorf("health %d, want 1", c.Health())
	}
}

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
	all := *viewtest.Many(11, "serving", "quorum-lost", "hibernated", "node-away", "upgrading", "waiting-for-a-person",
		"archived", "paused", "starting", "unprotected", "upgrade-waiting")
	all.Unread = []view.Gap{{What: "clusters in other namespaces", Why: "you may list them in namespace shop only"}}
	o := view.Build(all)
	if o.Health() != 2 {
		t.Errorf("health %d, want that of the worst cluster", o.Health())
	}
	compare(t, "all-clusters", o.Text(120))
}

func TestTextOfNoCluster(t *testing.T) {
	for namespace, want := range map[string]string{
		"":     "No etcd clusters found.\n",
		"shop": "No etcd clusters found in namespace shop.\nTo search all namespaces: kubectl quorate status -A\n",
	} {
		if got := view.Build(view.Known{Namespace: namespace}).Text(0); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSummary_WithoutOperatorIgnoresStaleAvailable(t *testing.T) {
	k := viewtest.In("operator-gone")
	k.Pods[1].Status.Conditions[0].Status = "False"
	if c := view.Build(*k).Clusters[0]; !strings.HasSuffix(c.Summary, "clients cannot write") || c.Health() != 2 {
		t.Errorf("got %q and health %d, want an outage", c.Summary, c.Health())
	}
}

func TestMember_JoiningIsOnlyDisplayed(t *testing.T) {
	m := view.Build(*viewtest.In("joining")).Clusters[0].Members[3]
	if m.Standing() != "Joining" || m.Health != "Unhealthy" || m.Role != view.RoleLearner || m.Message == "" {
		t.Errorf("%s is displayed for %+v, want Joining for an unhealthy learner with its message", m.Standing(), m)
	}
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

func TestOverview_MarksAndExplainsABackupProblem(t *testing.T) {
	k := viewtest.In("archived")
	k.Clusters = append(viewtest.Many(1).Clusters, k.Clusters...)
	k.Clusters[0].Namespace = "a"
	first := strings.Split(view.Build(*k).Text(0), "\n")[5]
	if !strings.HasPrefix(first, "! shop") || !strings.Contains(first, "the bucket backups does not exist") {
		t.Errorf("the first row is %q, want the marked cluster with the cause", first)
	}
}

func TestHappening_Brief(t *testing.T) {
	long := strings.Repeat("word ", 40)
	for message, want := range map[string]string{
		"Promoted demo-3 to a voter":                    "Promoted demo-3 to a voter",
		"the Pod is pending. Add a node; see https://a": "the Pod is pending",
		"it is lost: run kubectl delete pod demo-1":     "it is lost: run…",
		long: long[:99] + "…",
	} {
		got, whole := view.Happening{Message: message}.Brief(viewtest.Now)
		if got != want || whole != (message == want) {
			t.Errorf("%q: got %q and %t, want %q", message, got, whole, want)
		}
	}
}
