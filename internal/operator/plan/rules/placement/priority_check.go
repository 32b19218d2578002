package placement

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckWithheldPriorityClass reports the members whose Pod, or whose placeholder Pod, does not get the spec's
// PriorityClass because no node has room for it without preemption.
func CheckWithheldPriorityClass(c *state.Cluster, report planner.Reporter) {
	if c.RoomWithoutPreemption == nil {
		return
	}
	for _, m := range c.Members {
		// A member whose Pod is refused tries the spec and the last working template in turn.
		held := member.HeldClass(c, m.Name) != nil || member.HeldClass(member.ClusterFor(c, m.Name), m.Name) != nil
		ownPod := held && (m.Pod == nil || m.Pod.ClassHeld)
		p := c.PlaceholderOf(m.Name)
		forRollout := p != nil && !c.PlaceholderReservesNode(p) && m.Health == state.Healthy &&
			member.MayOutrank(c, state.Replacement)
		if ownPod || forRollout {
			report(reasons.PriorityClassHeld.Problem().Of(m.Name))
		}
	}
}
