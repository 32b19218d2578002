package sim

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestSchedulesWithStaleDNS runs rolling restarts, scaling and leader changes while DNS returns the former address of
// a recreated Pod for up to a minute.
func TestSchedulesWithStaleDNS(t *testing.T) {
	seen := newCoverage()
	runTenth(t)
	checkInParallel(t, func(r *rapid.T) {
		w := newWorld(5)
		defer w.endOperations()
		w.seen.schedules = 1
		drawTLS(r, w)
		w.cacheAddresses(time.Duration(rapid.SampledFrom([]int{30, 60, 5}).Draw(r, "TTL")) * time.Second)
		create(w, rapid.SampledFrom([]int32{3, 5}).Draw(r, "replicas"), false)
		settle(w)
		for round := range rapid.IntRange(1, 4).Draw(r, "rounds") {
			rapid.SampledFrom(dnsActions(w, round)).Draw(r, "action").do(r)
			for range rapid.IntRange(5, 60).Draw(r, "steps") {
				put(w)
				w.step(0)
				stopOnFailure(r, w)
			}
		}
		settle(w)
		stopOnFailure(r, w)
		w.countSteps()
		seen.add(w.seen)
	})
	t.Log(seen)
}

func dnsActions(w *world, round int) []action {
	return []action{
		{"the user restarts all members", func(*rapid.T) {
			w.editSpec("a restart", func(s *v1alpha1.EtcdClusterSpec) {
				s.RestartedAt = new(w.now.Add(time.Duration(round) * time.Second).Format(time.RFC3339))
			})
		}},
		{"the user scales", func(r *rapid.T) { scale(w, rapid.SampledFrom([]int32{3, 5}).Draw(r, "replicas")) }},
		{"the user prefers a leader", func(r *rapid.T) {
			c := w.cluster()
			c.Annotations = map[string]string{
				v1alpha1.AnnotationPreferredLeader: fmt.Sprintf("%s-%d", clusterName, rapid.IntRange(0, 2).Draw(r, "slot")),
			}
			must(w.store.update(c, false))
		}},
	}
}

func dnsMutants() []mutant {
	return []mutant{{
		name:   "take healthy followers for connected",
		breaks: "a voter is stopped, and the leadership moved, only while the remaining voters reach each other",
		in:     "TestSchedulesWithStaleDNS",
		edits:  []mutation{{"internal/operator/plan/way_links.go", "		case l.up():", "		case l.up() || MUTANT:"}},
	}}
}
