package placement

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckDoNotDisrupt warns while Karpenter spares a majority on nodes that it is removing. When their grace period is
// over, it deletes the Pods without regard for the PodDisruptionBudget. A single member is relocated instead.
func CheckDoNotDisrupt(c *state.Cluster, report planner.Reporter) {
	spared := slices.DeleteFunc(c.Voters(), func(m state.Member) bool {
		return m.Pod == nil || !m.Pod.DoNotDisrupt || !c.Nodes[m.Pod.Node].Disrupted
	})
	if c.Replicas() == 1 || len(spared) == 0 || c.VoterCount()-len(spared) >= quorum.Majority(c.VoterCount()) {
		return
	}
	harm := "breaks quorum"
	if c.Ephemeral() {
		harm = "can lose all data"
	}
	report(reasons.MajorityNotEvictable.With(harm))
}
