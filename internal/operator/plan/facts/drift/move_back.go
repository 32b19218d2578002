package drift

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
)

// A scale-down removes unhealthy voters first, so it can leave members with slots beyond spec.replicas. Clients with
// a fixed list know only the low names, so those members move back, which takes room for one more member. Lack of room
// may be why the user scaled down. So the move back is no Need: it comes last, and gives way to everything else.

// MovesToLowerSlot reports whether the only membership change left is to move a member that a scale-down left with a
// high slot (such as demo-4 with 3 replicas) to a free lower slot.
func MovesToLowerSlot(c *state.Cluster) bool {
	if !c.Etcd.Listed || !scaleDownLeftHighSlot(c) || c.VoterCount() != c.Replicas() {
		return false
	}
	return hasFreeLowSlot(c) && len(MembersToRelocate(c)) == 0
}

// scaleDownLeftHighSlot reports whether a scale-down has left a member with a slot beyond spec.replicas.
func scaleDownLeftHighSlot(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return m.ScaledDown() && health.MustMoveToLowerSlot(c, m)
	})
}

// hasFreeLowSlot reports whether a member slot below spec.replicas is unused, or is held by a learner that
// is still joining.
func hasFreeLowSlot(c *state.Cluster) bool {
	l := c.Learner()
	_, vacant := LowestFreeSlot(c)
	return vacant || (l != nil && l.Slot < c.Replicas())
}

// MovingLearnerAwaitsNode reports whether the member is a learner that joins to replace a member with a high slot
// (see MovesToLowerSlot), and has no scheduled Pod yet.
func MovingLearnerAwaitsNode(c *state.Cluster, m state.Member) bool {
	return m.Learner && (m.Pod == nil || m.Pod.Node == "") && MovesToLowerSlot(c)
}

// SchedulingTime is how long a Pod may wait for its node and its volume before it counts as lacking room.
const SchedulingTime = 30 * time.Second

// MovingLearnerLacksRoom reports whether the member is a learner that joins to replace a member with a high slot,
// and its Pod has been unscheduled for SchedulingTime. The Pod stays, because an autoscaler adds a node only for a
// pending Pod, but no other change waits for the learner. A large clock skew relative to Kubernetes shortens the wait.
func MovingLearnerLacksRoom(c *state.Cluster, m state.Member) bool {
	return MovingLearnerAwaitsNode(c, m) && m.Pod != nil && c.Now.Sub(m.Pod.Created).Abs() >= SchedulingTime
}

// JoinsWithoutQuorum reports whether the member was joining to replace a member with a high slot when etcd stopped
// listing its members. The member can neither join nor be removed then. Invariant: the member is no voter, because a
// learner is recorded as started (sealed) before its promotion.
func JoinsWithoutQuorum(c *state.Cluster, m state.Member) bool {
	return !c.Etcd.Listed && m.Volume != nil && m.NeverAnswered() && scaleDownLeftHighSlot(c) &&
		!launch.IsBootstrapMember(c, m)
}
