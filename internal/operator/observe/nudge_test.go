package observe

import (
	"context"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// proposer counts the requests that add an entry to the raft log.
type proposer struct {
	etcd.Client
	entries int
}

func (p *proposer) Alarms(context.Context) ([]etcd.Alarm, error) {
	p.entries++
	return nil, nil
}

func TestNudge_OnlyWhileAMemberMayNeedAnEntry(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		committed uint64
		answers   bool
		entries   int
	}{
		"a member is silent":                 {committed: 6000, entries: 1},
		"all members answer":                 {committed: 6000, answers: true},
		"the log is too short to be refused": {committed: 100},
	} {
		leader := &proposer{}
		a := answers{list: []etcd.Member{{ID: 1}, {ID: 2}}, probes: map[types.UID]state.Probe{
			"leader": {Answered: true, Committed: tt.committed}, "new": {Answered: tt.answers},
		}}
		a.nudge(t.Context(), []state.Pod{{UID: "leader", MemberID: 1}, {UID: "new", MemberID: 2}},
			map[types.UID]etcd.Client{"leader": leader, "new": &proposer{}}, "leader")
		if leader.entries != tt.entries {
			t.Errorf("%s: %d entries were added, want %d", name, leader.entries, tt.entries)
		}
	}
}
