package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestLeader_PreferredLeader(t *testing.T) {
	transfer := steps.MoveLeader{From: memberAt(0), To: memberAt(2), FromID: statetest.Formed(3).ID(0), ToID: statetest.Formed(3).ID(2)}
	three := func() *statetest.Builder { return statetest.Formed(3) }
	prefer := func(b *statetest.Builder, name string) *statetest.Builder {
		return b.With(annotated(v1alpha1.AnnotationPreferredLeader, name))
	}
	node := func(n state.Node) func(*state.Cluster) { return func(c *state.Cluster) { c.Nodes["node-2"] = n } }
	scenarios{
		"leadership is transferred to it": {
			cluster: prefer(three(), "demo-2"),
			step:    transfer,
		},
		"it already leads":       {cluster: prefer(three(), "demo-0")},
		"no voter has that name": {cluster: prefer(three(), "demo-7"), pending: []string{`AsSpecified: "demo-7" | demo-0, demo-1, demo-2`}},
		"also while another member is down": {
			cluster: prefer(three().Crash(1), "demo-2"), blocked: []string{starting}, step: transfer,
		},
		"not while it is down itself": {
			cluster: prefer(three().Crash(2), "demo-2"), blocked: []string{"StartingMember: demo-2"}, pending: []string{"MovingLeader of demo-2"},
		},
		"before a scale-up": {cluster: prefer(three(), "demo-2").Replicas(5), step: transfer},
		"not on a cordoned node": {
			cluster: prefer(three(), "demo-2").With(node(state.Node{Ready: true, Unschedulable: true})),
			pending: []string{"MovingLeader of demo-2"},
		},
		"not on a node that is not ready": {
			cluster: prefer(three(), "demo-2").With(node(state.Node{})), pending: []string{"MovingLeader of demo-2"},
		},
	}.run(t)
}

func TestLeader_NeverMovesInACircle(t *testing.T) {
	slowFollowers := func(voters int) *statetest.Builder {
		b := statetest.Formed(voters).With(onNodes(voters)).PDB(voters)
		for slot := 1; slot < voters; slot++ {
			b.Member(slot, slowDisk).Member(slot, func(m *state.Member) { m.Slowness.Recovering = true })
		}
		return b
	}
	wantRestart := func(t *testing.T, b *statetest.Builder) {
		t.Helper()
		next := plan.Next(b.Build()).Step
		if restart, _ := next.(steps.DeletePod); restart.Name != "demo-0" {
			t.Errorf("after the transfer, got the step %v, want the restart of demo-0", next)
		}
	}
	for name, b := range map[string]*statetest.Builder{
		"of three":         slowFollowers(3).Outdate(0),
		"of five":          slowFollowers(5).Outdate(0),
		"and is preferred": slowFollowers(3).Outdate(0).With(annotated(v1alpha1.AnnotationPreferredLeader, "demo-0")),
	} {
		t.Run("the member to restart is the only fast one "+name, func(t *testing.T) {
			if got, want := plan.Next(b.Build()).Step, moveLeader(b, 0, 1); got != want {
				t.Fatalf("got the step %v, want %v", got, want)
			}
			wantRestart(t, b.Leader(1))
		})
	}
	t.Run("the links of the new leader are not read", func(t *testing.T) {
		b := linked(slowFollowers(3).Outdate(0).Leader(1), unreadable, disconnected, time.Minute)
		wantRestart(t, b.Member(0, func(m *state.Member) { m.Links = map[uint64]bool{b.ID(2): true} }))
	})
}

func TestLeader_AcceptingJoinersOutweighsSpeed(t *testing.T) {
	onlyOneAccepts := func(voters int) *statetest.Builder {
		return outcast(formed(voters)).Replicas(3).Load(1).Member(1, slowDisk)
	}
	joining := onlyOneAccepts(2).Leader(1).Learner(2)
	if step, moves := plan.Next(joining.Build()).Step.(steps.MoveLeader); moves {
		t.Errorf("got the step %v, after which the learner would be removed", step)
	}
	vanishing := func(m *state.Member) { m.Volume.Terminating = true }
	b := onlyOneAccepts(3).Member(0, vanishing).Member(2, vanishing)
	if got, want := plan.Next(b.Build()).Step, moveLeader(b, 0, 1); got != want {
		t.Errorf("got the step %v, want %v", got, want)
	}
}

func TestLeader_SuccessorHasTheOldestAddress(t *testing.T) {
	for age, to := range map[time.Duration]int{20 * time.Second: 2, 2 * time.Minute: 1} {
		b := statetest.Formed(3).With(onNodes(3)).PDB(3).Outdate(0).
			Member(1, func(m *state.Member) { m.Pod.RunningFor = age }).
			Member(2, func(m *state.Member) { m.Pod.RunningFor = age + 15*time.Second })
		if got, want := plan.Next(b.Build()).Step, moveLeader(b, 0, to); got != want {
			t.Errorf("after %s, got the step %v, want %v", age, got, want)
		}
	}
}
