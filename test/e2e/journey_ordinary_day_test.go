//go:build e2e

package e2e

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestJourney_OrdinaryDayLooksOrdinary(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(3))
	c.ready()
	w.archive("demo", w.archiveVolume(), nil)
	w.backup("first")
	for _, replicas := range []int{5, 3} {
		c.scale(replicas)
		c.ready()
	}
	c.hasPeerAddresses(4)
	w.locally("connect to the addresses of former members", func() { c.formerAddressesRefuse(3, 4) })

	var events eventsv1.EventList
	w.must(w.Client.List(w.ctx, &events, client.InNamespace(w.namespace)))
	var notes []string
	for _, e := range events.Items {
		if !strings.HasPrefix(e.Regarding.APIVersion, "quorate.dev/") {
			continue
		}
		if notes = append(notes, e.Note); e.Type != corev1.EventTypeNormal {
			t.Errorf("%s %s has the warning %q", e.Regarding.Kind, e.Regarding.Name, e.Note)
		}
	}
	t.Log(strings.Join(notes, "\n"))
	want := []string{
		"Started demo-0, demo-1, demo-2", "Started demo-4: learner demo-4 is joining the cluster",
		"Removed member demo-3", "Removed member demo-4",
	}
	if why := lacking(strings.Join(notes, "\n"), want); why != "" {
		t.Error(why)
	}
	for line := range strings.Lines(w.OperatorLog(w.ctx, w.namespace, 10_000)) {
		if strings.Contains(strings.ToLower(line), `"level":"error"`) {
			t.Errorf("the operator logged %s", line)
		}
	}
	for _, kind := range []string{"etcdclusters", "etcdarchives", "etcdbackups"} {
		if table := w.kubectl("get", kind+".quorate.dev"); !strings.Contains(table, " REASON") {
			t.Errorf("kubectl get shows no reason:\n%s", table)
		}
	}
}
