package placement

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckDoNotDisrupt warns while so many voters have Karpenter's do-not-disrupt annotation, on nodes that Karpenter is
// removing, that the rest are no majority. When the nodes' grace period is over, Karpenter deletes the Pods without
// regard for the PodDisruptionBudget. A single member is relocated instead.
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
