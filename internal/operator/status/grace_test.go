package status_test

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/status"
)

// timeUntilAction returns how long an unchanging cluster takes to require action, in whole minutes.
func timeUntilAction(c *state.Cluster) time.Duration {
	for c.Progressed = c.Now; c.Now.Sub(c.Progressed) < time.Hour; c.Now = c.Now.Add(time.Minute) {
		c.Object.Status = status.Of(c, plan.Next(c), nil).Status
		if meta.IsStatusConditionTrue(c.Object.Status.Conditions, v1alpha1.ConditionActionRequired) {
			break
		}
	}
	return c.Now.Sub(c.Progressed)
}

func TestGrace_FollowsTheHarm(t *testing.T) {
	pending := func(m *state.Member) {
		m.Probe, m.Peer = state.Probe{}, state.PeerInactive
		m.Pod.Ready, m.Pod.Running, m.Pod.Node, m.Pod.Waiting = false, false, "", "Unschedulable"
		m.Pod.Created, m.Pod.Problem = statetest.Now, new(reasons.NoNodeAdmits.With("1 node(s) were unschedulable"))
	}
	attaching := func(m *state.Member) {
		pending(m)
		m.Pod.Node, m.Pod.Waiting, m.Pod.Problem, m.Pod.NotReadySince = "node-0", "ContainerCreating", nil, statetest.Now
	}
	drained := func(c *state.Cluster) { c.Nodes["node-0"] = state.Node{Ready: true, Unschedulable: true} }
	learner := func() *statetest.Builder { return statetest.Formed(3).Replicas(5).Learner(3).Launch(3) }
	resizing := func(g state.VolumeExpansion) *statetest.Builder {
		return statetest.Formed(3).Volumes("8Gi").MaxSize("16Gi").Request("16Gi", 0, 1, 2).
			Member(0, func(m *state.Member) { m.Volume.Growth = g })
	}
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		minutes time.Duration
	}{
		"a voter waits for a node":      {statetest.Formed(3).Leader(1).Member(0, pending), 15},
		"a learner waits for a node":    {learner().Member(3, pending), 15},
		"a voter waits for its disk":    {statetest.Formed(3).Member(1, attaching), 17},
		"a learner waits for its disk":  {learner().Member(3, attaching), 17},
		"a voter waits for maintenance": {statetest.Formed(3).Leader(1).Member(0, pending).With(drained), 30},
		"a resize is retried":           {resizing(state.VolumeExpansion{Failed: true}), 15},
		"a resize is infeasible":        {resizing(state.VolumeExpansion{Failed: true, Infeasible: true}), 0},
		"the only member has no node":   {statetest.Formed(1).Member(0, pending).With(drained).Unlisted().NotServing(), 0},
		"the only member is restarting": {statetest.Formed(1).Member(0, attaching).Unlisted().NotServing(), 1},
	} {
		t.Run(name, func(t *testing.T) {
			c := row.cluster.Build()
			if got := timeUntilAction(c); got != row.minutes*time.Minute {
				t.Errorf("action is required after %s, want %d minutes: %+v", got, row.minutes, c.Object.Status.Conditions)
			}
		})
	}
}
