package observe

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

// lastProgress observes the clusters one minute apart, and returns the minute of the last progress.
func lastProgress(history ...*statetest.Builder) int {
	var p progressTracker
	began := history[0].Build().Now
	for minute, b := range history {
		c := b.Build()
		c.Now = began.Add(time.Duration(minute) * time.Minute)
		p = p.addObservation(c)
	}
	return int(p.at.Sub(began) / time.Minute)
}

func TestProgress_NeedsNewState(t *testing.T) {
	crashed := func() *statetest.Builder { return statetest.Formed(3).Crash(1) }
	pause := func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }
	behind := func(entries uint64) *statetest.Builder {
		return statetest.Formed(3).Member(1, func(m *state.Member) { m.Probe.Committed, m.Probe.Applied = 1<<20, 1<<20-entries })
	}
	reported := func(b *statetest.Builder, reason string, ready metav1.ConditionStatus) *statetest.Builder {
		return b.With(func(c *state.Cluster) {
			c.Object.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: ready}}
			c.Object.Status.Waits = []v1alpha1.Wait{{
				Reason: reason, ActionRequired: new(true), Since: new(metav1.NewTime(c.Now.Add(-time.Hour))),
			}}
		})
	}
	stalled := func() *statetest.Builder {
		return statetest.Formed(3).Member(1, func(m *state.Member) { m.Probe.Stalled = true })
	}
	ready := func(b *statetest.Builder) *statetest.Builder { return reported(b, "Warning", "True") }
	for name, row := range map[string]struct {
		history []*statetest.Builder
		minute  int
	}{
		"nothing changes":                {[]*statetest.Builder{crashed(), crashed(), crashed()}, 0},
		"a loop is not progress":         {[]*statetest.Builder{statetest.Formed(3).NoPod(1), crashed(), statetest.Formed(3).NoPod(1), crashed()}, 1},
		"a member catches up":            {[]*statetest.Builder{behind(80000), behind(30000), behind(9000), behind(9001)}, 2},
		"falling behind is not progress": {[]*statetest.Builder{behind(9000), behind(30000), behind(80000), behind(30000)}, 0},
		"a short calm is not progress": {[]*statetest.Builder{
			stalled(), statetest.Formed(3), ready(statetest.Formed(3)), stalled(), statetest.Formed(3), stalled(),
		}, 1},
		"a lasting calm is": {[]*statetest.Builder{
			stalled(), statetest.Formed(3), ready(statetest.Formed(3)), ready(statetest.Formed(3)), stalled(),
		}, 4},
		"a known cause stops the clock": {
			[]*statetest.Builder{crashed(), reported(crashed(), "ImageNotFound", "False"), crashed()}, 1,
		},
		"a cause that predates losing Ready does not stop the clock": {[]*statetest.Builder{
			reported(statetest.Formed(3), "Warning", "True"), reported(crashed(), "Warning", "False"), reported(crashed(), "Warning", "False"),
		}, 1},
		"a warning about the future does not stop the clock": {
			[]*statetest.Builder{crashed(), reported(crashed(), "HistoryGrowing", "False"), crashed()}, 0,
		},
		"a pause in good health stops the clock": {[]*statetest.Builder{
			crashed().Spec(pause), statetest.Formed(3).Spec(pause), statetest.Formed(3).Spec(pause), crashed().Spec(pause),
		}, 3},
		"an operator restart is not progress": {[]*statetest.Builder{reported(crashed(), "NoProgress", "False"), crashed()}, -60},
	} {
		if got := lastProgress(row.history...); got != row.minute {
			t.Errorf("%s: the last progress was in minute %d, want %d", name, got, row.minute)
		}
	}
}
