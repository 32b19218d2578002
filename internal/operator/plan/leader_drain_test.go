package plan_test

import (
	"testing"
	"time"

	"k8s.io/utils/ptr"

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

func TestDrain_TransfersLeadership(t *testing.T) {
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
			cluster: three(0, 1).Member(2, func(m *state.Member) { m.Pod.Ready, m.Pod.Beside = false, "container proxy: ErrImagePull" }),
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
			cluster: three(0).Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = ptr.To(true) }), blocked: []string{"Paused"},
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

// A learner that was evicted and cannot be scheduled again is added elsewhere.
func TestDrain_UnschedulableLearner(t *testing.T) {
	learner := func() *statetest.Builder {
		return statetest.Formed(3).Replicas(5).Learner(3).Launch(3).With(onNodes(4, 3)).Member(3, func(m *state.Member) {
			m.Pod.Waiting, m.Volume.Node = "Unschedulable: 1 node(s) were unschedulable", "node-3"
			m.Volume.PV = &state.PV{Searched: true, Hosts: []string{"node-3"}}
		})
	}
	scenarios{
		"its volume stays on the cordoned node": {
			cluster: learner(), step: retire(learner(), 3),
			blocked: []string{"ScalingDown of demo-3"},
		},
		"the spec admits none of the nodes to which it can be attached": {
			cluster: learner().With(onNodes(4)).Member(3, func(m *state.Member) { m.Volume.PV.Excluded = true }),
			step:    retire(learner(), 3),
			blocked: []string{"ScalingDown of demo-3: spec.podTemplate | node-3"},
		},
		"not when it can be attached to another node": {
			cluster: learner().Member(3, func(m *state.Member) { m.Volume.PV.Hosts = []string{"node-0", "node-3"} }),
			blocked: []string{"ScalingUp: demo-3"},
		},
		"not when the node is open again": {cluster: learner().With(onNodes(4)), blocked: []string{"ScalingUp: demo-3"}},
		"not while it runs there": {
			cluster: learner().Member(3, func(m *state.Member) { m.Pod.Node = "node-3" }), blocked: []string{"ScalingUp: demo-3"},
		},
		"not when it never ran: the next one would fare no better": {
			cluster: learner().Member(3, func(m *state.Member) { m.Volume.Node = "" }), blocked: []string{"ScalingUp: demo-3"},
		},
		"not where volumes may not be read": {
			cluster: learner().Member(3, func(m *state.Member) { m.Volume.PV = nil }), blocked: []string{"ScalingUp: demo-3"},
		},
	}.run(t)
}

func TestDrain_UnschedulableVoter(t *testing.T) {
	evicted := func() *statetest.Builder {
		return statetest.Formed(3).With(onNodes(3, 1)).Member(1, attachable("node-1")).Member(1, func(m *state.Member) {
			m.Pod.Node, m.Pod.Running, m.Pod.Ready, m.Pod.Waiting = "", false, false, "Unschedulable: 1 node(s) were unschedulable"
			m.Volume.Node, m.Probe, m.Peer = "node-1", state.Probe{}, state.PeerInactive
		})
	}
	scenarios{
		"is waited for, and can be replaced on request": {
			cluster: evicted(), blocked: []string{"StartingMember: demo-1 | Unschedulable | 1"},
		},
		"is merely waited for when another node can take it": {
			cluster: evicted().Member(1, attachable("node-1", "node-2")),
			blocked: []string{"StartingMember: demo-1 | Unschedulable | 1 | unschedulable"},
		},
	}.run(t)
}

// attachable limits the member's volume to these nodes.
func attachable(nodes ...string) func(*state.Member) {
	return func(m *state.Member) { m.Volume.PV = &state.PV{Searched: true, Hosts: nodes} }
}

// The PDB never lets evictions break the majority, and allows them again after the operator's own steps.
func TestDrain_PDB(t *testing.T) {
	joining := func(since time.Duration) *statetest.Builder {
		return statetest.Formed(1).Replicas(3).Learner(1).Launch(1).Run(1).Seal(1).
			Member(1, func(m *state.Member) {
				m.Pod.RunningFor = since
				m.Probe.Applied = 0
				m.Volume.Started = false
				m.Pod.Sealed = false
			})
	}
	returning := func(since time.Duration) *statetest.Builder { // the first of three that restart with another release
		return statetest.Formed(3).Spec(version("3.6.17")).RunVersion("3.6.17", 1).
			Member(1, func(m *state.Member) { m.Pod.Ready, m.Pod.RunningFor = false, since })
	}
	tests := map[string]struct {
		cluster *statetest.Builder
		want    int
	}{
		"three at rest spare one":                   {statetest.Formed(3), 2},
		"a member that was evicted changes nothing": {statetest.Formed(3).NoPod(1), 2},
		"while three grow, a learner that takes its time does not count": {statetest.Formed(3).Replicas(5).Learner(3).Launch(3).
			Run(3).Member(3, func(m *state.Member) { m.Pod.RunningFor = time.Minute }), 2},
		"a learner that keeps crashing does not count": {statetest.Formed(3).Replicas(5).Learner(3).Launch(3).
			Run(3).Member(3, func(m *state.Member) { m.Pod.Restarts, m.Pod.LastExit = 1, &state.Exit{Code: 1} }), 2},
		"a learner that just started counts, because it is about to vote":       {statetest.Formed(3).Replicas(5).Learner(3).Launch(3).Run(3), 3},
		"a single member may be evicted":                                        {statetest.Formed(1).Replicas(1), 0},
		"a single member is protected while a learner syncs from it":            {joining(time.Minute), 1},
		"a single member is not protected for a learner that makes no progress": {joining(11 * time.Minute), 0},
		"a removal that waits for another Pod to terminate is not announced": {statetest.Formed(5).Replicas(3).Terminate(1).Retire(4).
			Member(4, func(m *state.Member) { m.Pod.Ready, m.Probe = false, state.Probe{} }), 3},
		"a removal that quorum forbids is not announced":                {statetest.Formed(5).Replicas(3).Unreachable(1, 2, 3).Retire(4), 3},
		"a restart is announced until the Pod has terminated":           {statetest.Formed(3).Terminate(1).PDB(3), 3},
		"an eviction is not announced as a restart":                     {statetest.Formed(3).Terminate(1).PDB(2), 2},
		"a Pod terminating on a NotReady node does not keep it raised":  {statetest.Formed(3).Terminate(1).PDB(3).With(func(c *state.Cluster) { c.Nodes["node-1"] = state.Node{} }), 2},
		"the next restart is announced while a member returns":          {returning(time.Second), 3},
		"no restart is announced if the returning member stays unready": {returning(time.Minute), 2},
		"after a restart it is lowered at once":                         {statetest.Formed(3).NoPod(1).PDB(3), 2},
		"a deleted PDB is recreated for all launched members while there is no member list": {
			statetest.Ephemeral(5).NoPod(1, 2).Crash(3, 4).Unlisted().With(func(c *state.Cluster) { c.PDB = nil }), 3},
	}
	for name, row := range tests {
		t.Run(name, func(t *testing.T) {
			d := plan.Next(row.cluster.Build())
			if got := ensureLike(d, steps.ApplyDisruptionBudget{}); got != budget(row.want) {
				t.Errorf("the PDB is %#v, want %d; the step is %v", got, row.want, d.Step)
			}
		})
	}
}
