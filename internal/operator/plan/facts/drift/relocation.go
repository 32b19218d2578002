package drift

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/traffic"
)

// A healthy member is relocated without reducing redundancy. A temporary extra voter is added with the lowest free
// slot, then the member is removed, which frees its slot for the next relocation. Finally the extra voter is
// relocated to the remaining free slot, so that member names and endpoints end up as they began.

// TargetVoterCount is the number of voters to grow to: one more than desired while a member must be relocated, and has
// not been stopped for its removal yet.
func TargetVoterCount(c *state.Cluster) int {
	leaving := c.VoterCount() > c.Replicas() && slices.ContainsFunc(c.Members, traffic.StoppedForRemoval)
	if !leaving && len(MembersToRelocate(c)) > 0 {
		return c.Replicas() + 1
	}
	return c.Replicas()
}

// MembersToRelocate are the voters that have to be relocated, in the order in which they leave. The temporary extra
// member comes last, so that it stands in for all the others, and the leader comes just before it.
func MembersToRelocate(c *state.Cluster) []state.Member {
	list := slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return NeedOf(c, m).Treatment != Relocated })
	slices.SortStableFunc(list, func(a, b state.Member) int {
		return cmp.Or(cmp.Compare(state.OneIf(health.IsTemporaryExtra(c, a)), state.OneIf(health.IsTemporaryExtra(c, b))),
			CompareLeaderLast(c, a, b))
	})
	return list
}

// ReplacedVoter is the voter that must be relocated, and can leave because there is one more voter than desired; nil if
// there is none. SurplusVoter then chooses who leaves.
//
// Invariant: a scale-down removes its dead voters first. Only a member that was added for a relocation waits for them.
func ReplacedVoter(c *state.Cluster) *state.Member {
	leaving := MembersToRelocate(c)
	if len(leaving) == 0 || health.IsTemporaryExtra(c, leaving[0]) || c.VoterCount() != TargetVoterCount(c) {
		return nil
	}
	voters := c.Voters()
	hasStandIn := slices.ContainsFunc(voters, func(m state.Member) bool { return health.IsTemporaryExtra(c, m) })
	if !hasStandIn && SurplusVoter(c, voters).Health == state.Unhealthy {
		return nil
	}
	return &leaving[0]
}

// SurplusVoter chooses the voter to remove, in this order: an unhealthy one (preferably not one that is just starting),
// one whose removal has begun, one that must be relocated anyway, the one with the highest slot. Unknown health does
// not count as unhealthy.
func SurplusVoter(c *state.Cluster, voters []state.Member) state.Member {
	return slices.MaxFunc(voters, func(a, b state.Member) int {
		for _, key := range []func(state.Member) int{
			func(m state.Member) int {
				return state.OneIf(m.Health == state.Unhealthy && RemainingStartupWait(c, m) == 0)
			},
			func(m state.Member) int { return state.OneIf(m.Health == state.Unhealthy) },
			func(m state.Member) int { return state.OneIf(m.Retiring()) },
			func(m state.Member) int {
				return state.OneIf(NeedOf(c, m).Treatment == Relocated && !health.IsTemporaryExtra(c, m))
			},
			func(m state.Member) int { return m.Slot },
		} {
			if d := key(a) - key(b); d != 0 {
				return d
			}
		}
		return 0
	})
}

// startupPatience is how long a scale-down waits for a member whose Pod was just created.
const startupPatience = time.Minute

// RemainingStartupWait is how much longer to wait for an unhealthy voter to become healthy; 0 means not at all. Such a
// voter is loading its data or has not failed yet, and its slot is below spec.replicas, so removing it would force
// another member to move to that slot. A large clock skew relative to Kubernetes causes no wait.
func RemainingStartupWait(c *state.Cluster, m state.Member) time.Duration {
	p := m.Pod
	if m.Slot >= c.Replicas() || m.Retiring() || m.Health != state.Unhealthy || p == nil || p.Terminating || p.Finished ||
		health.WhyLost(c, m) != "" {
		return 0
	}
	if health.IsLoadingData(c, m) {
		return startupPatience
	}
	if p.LastExit != nil || c.Now.Sub(p.Created).Abs() >= startupPatience {
		return 0
	}
	return startupPatience - c.Now.Sub(p.Created)
}

// LowestFreeSlot returns the lowest slot below spec.replicas that is not in use.
func LowestFreeSlot(c *state.Cluster) (slot int, vacant bool) {
	for slot := range c.Replicas() {
		if !c.IsSlotInUse(slot) {
			return slot, true
		}
	}
	return 0, false
}
