package plan_test

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

// draining gives the Pods the preStop hook, which those of earlier releases lack.
func draining(b *statetest.Builder) *statetest.Builder {
	return b.With(func(c *state.Cluster) {
		for _, m := range c.Members {
			m.Pod.Drains, m.Pod.HasServiceLabel = true, true
		}
	})
}

// inPreStop is a member whose Pod was deleted a moment ago.
func inPreStop(m *state.Member) {
	m.Pod.Terminating, m.Pod.GraceEnds = true, statetest.Now.Add(29*time.Second)
}

func TestObjects_Drain_StoppingPod(t *testing.T) {
	three := func() *statetest.Builder { return draining(statetest.Formed(3)) }
	pod := func(slot int) types.UID { return three().Build().Members[slot].Pod.UID }
	withdrawn := func(m *state.Member) { m.Pod.Withdrawn = true }
	patched := func(m *state.Member) { m.Pod.PatchedContainer = m.Pod.ContainerID }
	withdraws := []steps.Step{steps.Withdraw{Member: "demo-1", PodUID: pod(1)}}
	waits := []string{"StartingMember: demo-1"}
	scenarios{
		"a deleted Pod leaves only its own Service": {
			cluster: three().Member(1, inPreStop), blocked: waits, ensures: []steps.Step{
				steps.Withdraw{Member: "demo-1", PodUID: pod(1), OwnServiceOnly: true},
				steps.ApplyServices{Clients: true, Slots: []int{0, 1, 2}, Prune: true, Terminating: []int{1}},
			},
		},
		"it leaves all if they have no other Pod": {
			cluster: three().Member(1, inPreStop).Member(0, withdrawn).Member(2, withdrawn), ensures: withdraws, blocked: waits,
		},
		"so does one that restarts in place": {cluster: three().Member(1, patched), ensures: withdraws, blocked: waits},
		"it is not put back while the old container runs": {
			cluster: three().Member(1, patched).Member(1, withdrawn), blocked: waits,
			absent: []steps.Step{steps.MarkVoter{}, steps.Withdraw{}},
		},
		"it is put back after that": {
			cluster: three().Member(1, withdrawn), ensures: []steps.Step{steps.MarkVoter{Member: "demo-1", PodUID: pod(1)}},
		},
		"no other member stops until then": {
			cluster: three().Outdate(2).PDB(3).Member(1, withdrawn), blocked: []string{"RollingOut of demo-2: demo-1", "RollingOut of demo-2"},
		},
		"a deleted leader transfers leadership": {
			cluster: three().Member(0, inPreStop), step: transferLeadership(three(), 0, 1), blocked: []string{"StartingMember: demo-0"},
		},
	}.run(t)
}

// fragmentedWithClients has one member to defragment, whose clients would wait for several seconds.
func fragmentedWithClients() *statetest.Builder {
	return draining(statetest.Formed(3).Volumes("8Gi").Database("1Gi", "400Mi", 1))
}

func restartedForDefragmentation(ago time.Duration, pod types.UID) func(*state.Member) {
	return func(m *state.Member) {
		m.Volume.DefragmentationRestart = state.Backoff{At: statetest.Now.Add(-ago), Count: 1, Target: string(pod)}
		m.Pod.ReadySince = statetest.Now.Add(-ago)
	}
}

// withoutClients is that member after its restart.
func withoutClients(ago time.Duration) *statetest.Builder {
	return fragmentedWithClients().Member(1, restartedForDefragmentation(ago, "former")).With(func(c *state.Cluster) {
		c.Steered, c.AvoidedSlots, c.Members[1].Avoided = true, []int{1}, true
		c.Members[0].Pod.Clients, c.Members[2].Pod.Clients = state.ClientsAllowed, state.ClientsAllowed
	})
}
