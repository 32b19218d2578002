package drift

import (
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
)

// MoveApartNeed carries out the move that placement.MoveApart has recorded. The move lapses unless it begins in time. A
// relocation has begun once its extra member has a node.
func MoveApartNeed(c *state.Cluster, m state.Member) Need {
	if c.Latch == nil || c.Latch.Spread.Moves.Target == "" || m.Pod == nil {
		return Need{}
	}
	mayBegin := c.RecentMove(m.Name) != "" && member.RepairsAutomatically(c.Object) && !member.MayOutrank(c, m.Name)
	standsIn := func(extra state.Member) bool { return health.IsTemporaryExtra(c, extra) && extra.OccupiesNode() }
	n := Need{Activity: v1alpha1.ReasonMovingMember, Why: "its node runs a majority of the members"}
	switch target := c.Latch.Spread.Moves.Target; {
	case target == state.MoveTarget(m, state.ByRestart) && mayBegin && c.Spare != "":
		n.Treatment = Recreated
	case target == state.MoveTarget(m, state.ByRelocation) && (mayBegin || slices.ContainsFunc(c.Members, standsIn)):
		n.Treatment = Relocated
	}
	return n
}
