package plan_test

import (
	"testing"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestRepair_AddsAnEntryOnlyWhileAMemberMayNeedOne(t *testing.T) {
	for name, row := range map[string]struct {
		committed    uint64
		silent       int
		paused, adds bool
	}{
		"a member is silent":                 {committed: 6000, silent: 1, adds: true},
		"also while the cluster is paused":   {committed: 6000, silent: 1, paused: true, adds: true},
		"only the leader answers":            {committed: 6000, silent: 2, adds: true},
		"all members answer":                 {committed: 6000},
		"the log is too short to be refused": {committed: 100, silent: 1},
	} {
		c := statetest.Formed(3).With(func(c *state.Cluster) {
			c.Object.Spec.Paused = &row.paused
			for i := range c.Members {
				c.Members[i].Probe.Committed, c.Members[i].Probe.Applied = row.committed, row.committed
			}
			for i := range row.silent {
				c.Members[2-i].Probe = state.Probe{Err: "request timed out"}
			}
		}).Build()
		c.Etcd.Serving = true
		if got := plan.Next(c).Proposes(steps.AddRaftEntry{Through: c.Members[0].ID}); got != row.adds {
			t.Errorf("%s: an entry is added: %t", name, got)
		}
	}
}
