package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// withdrawn takes a member out of the Services for its removal, so long ago.
func withdrawn(ago time.Duration) func(*state.Member) {
	return func(m *state.Member) { m.Pod.Withdrawn, m.Pod.WithdrawnAt = true, statetest.Now.Add(-ago) }
}

// pastWithdrawal lets a member that is about to be removed leave the Services, for tests of what follows.
func pastWithdrawal(c *state.Cluster) *state.Cluster {
	s, _ := plan.Next(c).Step.(steps.Withdraw)
	for i := range c.Members {
		if c.Members[i].Name == s.Member {
			withdrawn(2 * time.Second)(&c.Members[i])
		}
	}
	return c
}

func TestScale_RunningMemberLeavesServicesFirst(t *testing.T) {
	leaving := func() *statetest.Builder {
		return statetest.Formed(4).Replicas(3).With(func(c *state.Cluster) { c.PDB.MinAvailable = 4 })
	}
	pod := leaving().Build().Members[3].Pod
	back := steps.MarkVoter{Member: pod.Name, PodUID: pod.UID}
	for name, row := range map[string]struct {
		cluster                     *statetest.Builder
		withdraws, removes, returns bool
	}{
		"in the Services":        {cluster: leaving(), withdraws: true},
		"the proxies may lag":    {cluster: leaving().Member(3, withdrawn(time.Second))},
		"the proxies have seen":  {cluster: leaving().Member(3, withdrawn(2*time.Second)), removes: true},
		"the scale-down is over": {cluster: leaving().Replicas(5).Member(3, withdrawn(time.Second)), returns: true},
		"etcd keeps refusing":    {cluster: leaving().Member(3, withdrawn(time.Hour)), removes: true},
		"another voter is down":  {cluster: leaving().Crash(1).Member(3, withdrawn(time.Second)), returns: true},
	} {
		d := plan.Next(row.cluster.Build())
		removal, _ := d.Step.(steps.RemoveMember)
		withdraws := d.Proposes(steps.Withdraw{Member: pod.Name, PodUID: pod.UID, ForRemoval: true})
		if withdraws != row.withdraws || (removal.Name == pod.Name) != row.removes || d.Proposes(back) != row.returns {
			t.Errorf("%s: the step is %v, and the ensures are %v", name, d.Step, d.Ensures)
		}
	}
}
