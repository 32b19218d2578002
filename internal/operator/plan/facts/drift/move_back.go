package drift

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
)

// A scale-down removes unhealthy voters first, so it can leave members in slots beyond spec.replicas. Clients with a
// fixed list know only the low names, so those members move back, which takes room for one more member. Lack of room
// may be why the user scaled down. So the move back is no Need: it comes last, and gives way to everything else.

// MovesBack reports whether the move back is the only change of the membership that is left.
func MovesBack(c *state.Cluster) bool {
	if !c.Etcd.Listed || !hasHighSurvivor(c) || c.VoterCount() != c.Replicas() {
		return false
	}
	return hasLowSlot(c) && len(MembersToRelocate(c)) == 0
}

// hasHighSurvivor reports whether a scale-down has left a member in a slot beyond spec.replicas.
func hasHighSurvivor(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Members, func(m state.Member) bool { return m.ScaledDown() && health.MustMoveDown(c, m) })
}

// hasLowSlot reports whether a slot below spec.replicas is vacant, or a learner is taking it.
func hasLowSlot(c *state.Cluster) bool {
	l := c.Learner()
	_, vacant := VacantSlot(c)
	return vacant || (l != nil && l.Slot < c.Replicas())
}

// AwaitsNode reports whether the member is the learner of a move back, and has no node.
func AwaitsNode(c *state.Cluster, m state.Member) bool {
	return m.Learner && (m.Pod == nil || m.Pod.Node == "") && MovesBack(c)
}

// SchedulingTime is how long a Pod may wait for its node and its volume before it counts as lacking room.
const SchedulingTime = 30 * time.Second

// LacksRoom reports whether that learner's Pod has waited for longer. It stays, because an autoscaler adds a node only
// for a pending Pod, but nothing waits for it. A large clock skew relative to Kubernetes shortens the wait.
func LacksRoom(c *state.Cluster, m state.Member) bool {
	return AwaitsNode(c, m) && m.Pod != nil && c.Now.Sub(m.Pod.Created).Abs() >= SchedulingTime
}

// JoinsWithoutQuorum reports whether the member is that learner, while etcd cannot list its members. It can neither
// join nor be removed then. Invariant: it is no voter, because a learner is sealed before its promotion.
func JoinsWithoutQuorum(c *state.Cluster, m state.Member) bool {
	return !c.Etcd.Listed && m.Volume != nil && m.NeverAnswered() && hasHighSurvivor(c) && !launch.IsBootstrapMember(c, m)
}
