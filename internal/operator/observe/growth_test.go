package observe

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

func TestHistoryGrows_AfterRestore(t *testing.T) {
	const restored = 1_000_000_000
	o, c := &Observer{}, statetest.Formed(1).Build()
	for _, step := range []struct {
		name                string
		after               time.Duration
		revision, compacted int64
		restart, want       bool
	}{
		{name: "nothing was ever compacted", revision: 1000, want: true},
		{name: "a client compacts", after: time.Minute, revision: restored + 100, compacted: restored},
		{name: "it has reached the first revision", after: compactionLag, revision: restored + 200, compacted: restored},
		{name: "it may just be slow", after: compactionLag - time.Second, revision: restored + 300, compacted: restored},
		{name: "it has stopped", after: time.Second, revision: restored + 400, compacted: restored, want: true},
		{name: "the operator restarts", restart: true, revision: restored + 500, compacted: restored, want: true},
		{name: "it compacts late", after: compactionLag, revision: restored + 700, compacted: restored + 600},
		{name: "so it gets more time", after: compactionLag, revision: restored + 800, compacted: restored + 600},
		{name: "hibernation does not count", after: 24 * time.Hour, revision: restored + 900, compacted: restored + 600},
	} {
		if c.Now = c.Now.Add(step.after); step.restart {
			o = &Observer{}
		}
		m := state.Member{Probe: state.Probe{Answered: true, Revision: step.revision, Quota: 1000, DBSizeInUse: 800}}
		if got := o.historyGrowsUncompacted(t.Context(), c, compactable{compacted: step.compacted}, m); got != step.want {
			t.Errorf("%s: growing is %t, want %t", step.name, got, step.want)
		}
		if c.Object.Status.Waits = nil; step.want {
			c.Object.Status.Waits = []v1alpha1.Wait{{Reason: "HistoryGrowing"}}
		}
	}
}
