package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// onNodes makes the nodes of the slots known, of which some are cordoned.
func onNodes(slots int, cordoned ...int) func(*state.Cluster) {
	return func(c *state.Cluster) {
		for slot := range slots {
			c.Nodes["node-"+string(rune('0'+slot))] = state.Node{Ready: true}
		}
		for _, slot := range cordoned {
			c.Nodes["node-"+string(rune('0'+slot))] = state.Node{Ready: true, Unschedulable: true}
		}
	}
}

func TestLeader_Drain_TransfersLeadership(t *testing.T) {
	three := func(cordoned ...int) *statetest.Builder { return statetest.Formed(3).With(onNodes(3, cordoned...)) }
	ahead := func(slot int) func(*statetest.Builder) *statetest.Builder {
		return func(b *statetest.Builder) *statetest.Builder {
			return b.Member(slot, func(m *state.Member) { m.Probe.Applied++ })
		}
	}
	five := func() *statetest.Builder {
		return statetest.Formed(5).Replicas(3).With(onNodes(5, 0, 1, 2, 3)).Leader(0)
	}
	scenarios{
		"to a voter on another node":                       {cluster: three(0), step: moveLeader(three(), 0, 1)},
		"to the one that applied most":                     {cluster: ahead(2)(three(0)), step: moveLeader(three(), 0, 2)},
		"not to one on a node that is cordoned as well":    {cluster: ahead(1)(three(0, 1)), step: moveLeader(three(), 0, 2)},
		"not when a follower's node is cordoned":           {cluster: three(1)},
		"not when all nodes are: there is no better place": {cluster: three(0, 1, 2)},
		"not to a member that is not healthy": {
			cluster: three(0, 1).Crash(2), blocked: []string{"StartingMember: demo-2"},
		},
		"not to a node that is not ready": {
			cluster: three(0, 1).With(func(c *state.Cluster) { c.Nodes["node-2"] = state.Node{} }),
		},
		"not to a Pod that clients do not reach yet": {
			cluster: three(0, 1).Member(2, func(m *state.Member) { m.Pod.Ready, m.Pod.ReadinessBlocker = false, "container proxy: ErrImagePull" }),
			blocked: []string{"StartingMember: demo-2 | ErrImagePull"},
		},
		"not to a member that is about to be removed, which would hand it back": {
			cluster: five(), blocked: []string{"ScalingDown of demo-4: 3 | 5"},
		},
		"not to a member that is about to restart, which would hand it back": {
			cluster: outdated(formed(3)).Load(0, 1).With(onNodes(3, 0, 1)).PDB(3), step: restarted(2),
			blocked: []string{"RotatingCA of demo-2"}, pending: []string{"RotatingCA: demo-2"},
		},
		"also while a learner joins": {
			cluster: three(0).Replicas(5).Learner(3).Launch(3), step: moveLeader(three(), 0, 1),
			blocked: []string{"ScalingUp: demo-3"},
		},
		"also while a voter has no Pod, which may be refused for long": {
			cluster: three(0).NoPod(1), step: moveLeader(three(), 0, 2),
		},
		"not where nodes may not be read": {cluster: statetest.Formed(3).With(func(c *state.Cluster) { c.Nodes = nil })},
		"not without a proven majority": {
			cluster: three(0).Unreachable(1, 2).With(func(c *state.Cluster) { c.Etcd.Leader = 1 }),
			blocked: []string{"MemberUnhealthy", "StartingMember: demo-1"},
		},
		"not in a paused cluster": {
			cluster: three(0).Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }), blocked: []string{"Paused"},
		},
	}.run(t)
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		to      int
	}{
		"a leader that is about to restart prefers a node that is not cordoned": {
			outdated(formed(3)).Load(0, 1).Leader(2).With(onNodes(3, 1)).Member(1, func(m *state.Member) { m.Probe.Applied++ }).
				PDB(3), 0,
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, _ := plan.Next(row.cluster.Build()).Step.(steps.MoveLeader)
			if got.To != memberAt(row.to) {
				t.Errorf("the leadership goes to %q, want %s", got.To, memberAt(row.to))
			}
		})
	}
}

// attachable limits the member's volume to these nodes.
func attachable(nodes ...string) func(*state.Member) {
	return func(m *state.Member) { m.Volume.PV = &state.PV{Searched: true, Hosts: nodes} }
}
