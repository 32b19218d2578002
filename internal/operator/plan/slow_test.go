package plan_test

import (
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func slowDisk(m *state.Member) {
	m.Slowness = state.Slowness{
		Cause: v1alpha1.SlowDisk, Outlier: true, Episodes: 1, Failing: 35 * time.Second, LateNow: true,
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
		"a suspected leader gives way": {
			cluster: three().Member(0, func(m *state.Member) { m.Slowness.Suspected = true }), step: moveLeader(three(), 0, 1),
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
	slow := three().Build().Members[1]
	restart := steps.DeletePod{
		Name: "demo-1", UID: slow.Pod.UID, Record: steps.RestartRecord{Volume: slow.Volume.Name, Annotation: "quorate.dev/slow-restart"},
		Why: "it is slow, and its clients must reconnect to other members",
	}
	restarted := func(ago time.Duration, pod types.UID) *statetest.Builder {
		return three().PDB(3).With(func(c *state.Cluster) {
			c.Members[1].Volume.SlowRestart = state.Backoff{At: c.Now.Add(-ago), Count: 1, Target: string(pod)}
		})
	}
	scenarios{
		"the PDB is raised first":            {cluster: three(), blocked: []string{"MemberSlow of demo-1 blocking membership"}},
		"an avoided member is restarted":     {cluster: three().PDB(3), step: restart},
		"not twice in an hour":               {cluster: restarted(59*time.Minute, "former")},
		"but after that":                     {cluster: restarted(time.Hour, "former"), step: restart},
		"a deletion that failed is repeated": {cluster: restarted(time.Second, slow.Pod.UID), step: restart},
		"not for a blip":                     {cluster: three().PDB(3).Member(1, func(m *state.Member) { m.Slowness.Failing = 29 * time.Second })},
		"only once":                          {cluster: three().Member(1, func(m *state.Member) { m.Pod.Clients = "" })},
		"not while its Service leads to it": {
			cluster: three().PDB(3).Member(1, func(m *state.Member) { m.Avoided = false }),
		},
		"not once its readings are normal": {cluster: three().PDB(3).Member(1, func(m *state.Member) { m.Slowness.LateNow = false })},
		"not with its data in the Pod":     {cluster: avoiding(statetest.Ephemeral(3), 1)},
		"not while it is needed":           {cluster: three().Crash(2), blocked: []string{"StartingMember: demo-2", "MemberSlow of demo-1: demo-2"}},
		"one that does not answer is not called a starting member": {
			cluster: three().Unreachable(1).Member(1, func(m *state.Member) { m.Pod.Clients, m.Probe.Late = "", true }),
			blocked: []string{"MemberSlow: demo-1"},
		},
	}.run(t)
}

func TestSlow_PostponedRestartBlocksNoDrain(t *testing.T) {
	for failing, want := range map[time.Duration]int{10 * time.Second: 3, 2 * time.Minute: 2} {
		c := avoiding(statetest.Formed(3), 1).Crash(2).Member(1, func(m *state.Member) { m.Slowness.Failing = failing }).Build()
		pdb := ensureLike(plan.Next(c), steps.ApplyDisruptionBudget{})
		if pdb != (steps.ApplyDisruptionBudget{MinAvailable: want}) {
			t.Errorf("after %s: got %#v, want minAvailable %d", failing, pdb, want)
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
		"no Pod is labeled while none is slow":      {statetest.Formed(3), nil, 0},
		"the labels come first":                     {statetest.Formed(3).Member(1, slowDisk), nil, 3},
		"then the Services":                         {statetest.Formed(3).Member(1, slowDisk).With(labeledAround), []int{1}, 0},
		"it stays out without a Pod":                {avoiding(statetest.Formed(3), 1).NoPod(1), []int{1}, 0},
		"it stays out while another member is down": {avoiding(statetest.Formed(3), 1).Crash(2), []int{1}, 0},
		"it returns before a scale-down to one":     {avoiding(statetest.Formed(3), 1).Replicas(1), nil, 1},
		"one of three at most":                      {avoiding(statetest.Formed(3), 2).Member(1, slowDisk), []int{2}, 0},
		"two of five":                               {twoOfFive(), []int{1, 2}, 0},
		"both stay out while a third is down":       {twoOfFive().Crash(3), []int{1, 2}, 0},
		"one that recovers before it is avoided stays in": {
			statetest.Formed(3).Member(1, slowDisk).Member(1, func(m *state.Member) { m.Slowness.Recovering = true }), nil, 0,
		},
		"one that has recovered makes room": {
			avoiding(statetest.Formed(3), 2).Member(1, slowDisk).Member(2, func(m *state.Member) { m.Slowness.Recovering = true }),
			nil, 2,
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
