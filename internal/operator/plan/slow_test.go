package plan_test

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func slowDisk(m *state.Member) {
	m.Slowness = state.Slowness{
		Cause: v1alpha1.SlowDisk, Outlier: true,
		Detail: "has a slow disk: an fsync takes 200 ms, compared with 2 ms for the other members",
	}
}

func restartedSlow(m *state.Member) {
	slowDisk(m)
	m.Avoided = true
}

// labeledAround labels the Pods as the operator does before it avoids the slow members.
func labeledAround(c *state.Cluster) {
	for _, m := range c.Members {
		if m.Pod.Clients = state.ClientsAllowed; m.Slow() {
			m.Pod.Clients = state.ClientsClosing
		}
	}
}

func avoiding(b *statetest.Builder, slot int) *statetest.Builder {
	return b.Member(slot, slowDisk).Member(slot, func(m *state.Member) { m.Avoided = true }).With(labeledAround)
}

func TestSlow_Leadership(t *testing.T) {
	three := func(cordoned ...int) *statetest.Builder { return statetest.Formed(3).With(onNodes(3, cordoned...)) }
	prefer := func(name string) func(*state.Cluster) { return annotated(v1alpha1.AnnotationPreferredLeader, name) }
	scenarios{
		"a slow leader gives way": {cluster: three().Member(0, slowDisk), step: moveLeader(three(), 0, 1)},
		"also where nodes may not be read": {
			cluster: three().Member(0, slowDisk).With(func(c *state.Cluster) { c.Nodes = nil }), step: moveLeader(three(), 0, 1),
		},
		"to the preferred member": {
			cluster: three().Member(0, slowDisk).With(prefer("demo-2")), step: moveLeader(three(), 0, 2),
		},
		"not to a cordoned node":               {cluster: three(1, 2).Member(0, slowDisk)},
		"unless its own node is cordoned, too": {cluster: three(0, 1, 2).Member(0, slowDisk), step: moveLeader(three(), 0, 1)},
		"a cordoned leader skips a slow member": {
			cluster: three(0).Member(1, restartedSlow), step: moveLeader(three(), 0, 2),
		},
		"a slow member is not chosen even if only it is on an open node": {cluster: three(0, 2).Member(1, restartedSlow)},
		"a slow member is not preferred": {
			cluster: three().Member(1, restartedSlow).With(prefer("demo-1")), pending: []string{"MovingLeader of demo-1: slow"},
		},
		"a leader that is no slower than the others stays": {
			cluster: three().Member(0, slowDisk).Member(0, func(m *state.Member) { m.Slowness.Outlier = false }),
		},
		"with manual repairs it stays": {cluster: three().Member(0, slowDisk).Spec(manual)},
	}.run(t)
}

func TestSlow_LeaderDoesNotWaitForRollout(t *testing.T) {
	b := statetest.Formed(3).With(onNodes(3)).Member(0, slowDisk).
		Spec(func(s *v1alpha1.EtcdClusterSpec) { s.RestartedAt = new("now") })
	if step, moves := plan.Next(b.Build()).Step.(steps.MoveLeader); !moves || step.From != "demo-0" {
		t.Errorf("got the step %v, want a transfer of the leadership", plan.Next(b.Build()).Step)
	}
}

func TestSlow_Restart(t *testing.T) {
	three := func() *statetest.Builder { return avoiding(statetest.Formed(3), 1) }
	scenarios{
		"the PDB is raised first": {cluster: three(), blocked: []string{"MemberSlow of demo-1 blocking membership"}},
		"an avoided member is restarted": {
			cluster: three().PDB(3),
			step: steps.DeletePod{
				Name: "demo-1", UID: three().Build().Members[1].Pod.UID,
				Why: "it is slow, and its clients must reconnect to other members",
			},
		},
		"only once": {cluster: three().Member(1, func(m *state.Member) { m.Pod.Clients = "" })},
		"not while its Service leads to it": {
			cluster: three().PDB(3).Member(1, func(m *state.Member) { m.Avoided = false }),
			blocked: []string{"MemberSlow of demo-1"},
		},
		"not once its readings are normal": {cluster: three().Member(1, func(m *state.Member) { m.Slowness.Recovering = true })},
		"not with its data in the Pod":     {cluster: avoiding(statetest.Ephemeral(3), 1)},
		"not while it is needed":           {cluster: three().Crash(2), blocked: []string{"StartingMember: demo-2"}},
		"one that does not answer is not called a starting member": {
			cluster: three().Unreachable(1).Member(1, func(m *state.Member) { m.Pod.Clients, m.Probe.Late = "", true }),
			blocked: []string{"MemberSlow: demo-1"},
		},
	}.run(t)
}

// A quota may refuse the member's own Service, and then the member never counts as avoided.
func TestSlow_PostponedRestartBlocksNoDrain(t *testing.T) {
	for steered, want := range map[bool]int{false: 3, true: 2} {
		c := statetest.Formed(3).Member(1, slowDisk).With(labeledAround).Build()
		c.Steered = steered
		pdb := ensureLike(plan.Next(c), steps.ApplyDisruptionBudget{})
		if pdb != (steps.ApplyDisruptionBudget{MinAvailable: want}) {
			t.Errorf("with the Services changed (%t): got %#v, want minAvailable %d", steered, pdb, want)
		}
	}
}

func TestSlow_Services(t *testing.T) {
	twoOfFive := func() *statetest.Builder { return avoiding(avoiding(statetest.Formed(5), 1), 2) }
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		avoid   []int
		labels  int
	}{
		"no Pod is labeled while none is slow":                   {statetest.Formed(3), nil, 0},
		"the labels come first":                                  {statetest.Formed(3).Member(1, slowDisk), nil, 3},
		"then the Services":                                      {statetest.Formed(3).Member(1, slowDisk).With(labeledAround), []int{1}, 0},
		"it stays out without a Pod":                             {avoiding(statetest.Formed(3), 1).NoPod(1), []int{1}, 0},
		"it returns when it is needed":                           {avoiding(statetest.Formed(3), 1).Crash(2), nil, 1},
		"one of three at most":                                   {avoiding(statetest.Formed(3), 2).Member(1, slowDisk), []int{2}, 0},
		"two of five":                                            {twoOfFive(), []int{1, 2}, 0},
		"both return until the one that is needed has its label": {twoOfFive().Crash(3), nil, 1},
		"then one of five stays out": {
			twoOfFive().Crash(3).Member(2, func(m *state.Member) { m.Pod.Clients = state.ClientsAllowed }), []int{1}, 0,
		},
		"it returns with manual repairs": {avoiding(statetest.Formed(3), 1).Spec(manual), nil, 1},
	} {
		t.Run(name, func(t *testing.T) {
			d := plan.Next(row.cluster.Build())
			services, _ := ensureLike(d, steps.ApplyServices{}).(steps.ApplyServices)
			labels := slices.DeleteFunc(slices.Clone(d.Ensures), func(s steps.Step) bool {
				return kindOf(s) != kindOf(steps.LabelForClients{})
			})
			if !slices.Equal(services.Avoid, row.avoid) || len(labels) != row.labels {
				t.Errorf("it avoids %v and ensures %v, want %v and %d labels", services.Avoid, labels, row.avoid, row.labels)
			}
		})
	}
}
