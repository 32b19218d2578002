package plan

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
)

// A healthy member is relocated without reducing redundancy. An extra voter is added in the lowest free slot (the surge
// slot), then the member is removed, which frees its slot for the next relocation. Finally the member in the surge slot
// is relocated to the remaining free slot, so that slots and endpoints end up as they began.

// goal is the number of voters to grow to: one more than desired while a member must be relocated, and has not
// been stopped for its removal yet.
func goal(c *state.Cluster) int {
	leaving := c.VoterCount() > c.Replicas() && slices.ContainsFunc(c.Members, stoppedForRemoval)
	if !leaving && len(membersToRelocate(c)) > 0 {
		return c.Replicas() + 1
	}
	return c.Replicas()
}

// membersToRelocate are the voters that have to be relocated, in the order in which they leave: the one in the surge
// slot last, so that it stands in for all of them, and before it the leader.
func membersToRelocate(c *state.Cluster) []state.Member {
	list := slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return needOf(c, m).how != relocated })
	slices.SortStableFunc(list, func(a, b state.Member) int {
		return cmp.Or(cmp.Compare(rank(inSurgeSlot(c, a)), rank(inSurgeSlot(c, b))), leaderLast(c, a, b))
	})
	return list
}

// relocatingMemberUnhealthy reports whether a voter that must be relocated has become unhealthy. It is relocated
// once it is healthy, or replaced once it is lost. Until then its learner is kept, instead of being removed and
// added each time.
func relocatingMemberUnhealthy(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Voters(), func(m state.Member) bool {
		return m.Listed && m.Health != state.Healthy && lost(c, m) == "" &&
			(requested(c, m) || endangered(c, m) != "" && replaceable(c, m))
	})
}

// surplus chooses the voter to remove, in this order: an unhealthy one (preferably not one that is just starting), one
// whose removal has begun, one that must be relocated anyway, the one with the highest slot. Unknown health does not
// count as unhealthy.
func surplus(c *state.Cluster, voters []state.Member) state.Member {
	return slices.MaxFunc(voters, func(a, b state.Member) int {
		for _, key := range []func(state.Member) int{
			func(m state.Member) int { return rank(m.Health == state.Unhealthy && arriving(c, m) == 0) },
			func(m state.Member) int { return rank(m.Health == state.Unhealthy) },
			func(m state.Member) int { return rank(m.Retiring()) },
			func(m state.Member) int { return rank(needOf(c, m).how == relocated && !inSurgeSlot(c, m)) },
			func(m state.Member) int { return m.Slot },
		} {
			if d := key(a) - key(b); d != 0 {
				return d
			}
		}
		return 0
	})
}

// arrival is how long a scale-down waits for a member whose Pod was just created.
const arrival = time.Minute

// arriving is how much longer to wait for an unhealthy voter to become healthy; 0 means not at all. It is loading its
// data or has not failed yet, and removing it from a slot that stays would force another member to relocate there. A
// large clock skew relative to Kubernetes causes no wait.
func arriving(c *state.Cluster, m state.Member) time.Duration {
	p := m.Pod
	if m.Slot >= c.Replicas() || m.Retiring() || m.Health != state.Unhealthy || p == nil || p.Terminating || p.Finished ||
		lost(c, m) != "" {
		return 0
	}
	if loading(c, m) {
		return arrival
	}
	if p.LastExit != nil || c.Now.Sub(p.Created).Abs() >= arrival {
		return 0
	}
	return arrival - c.Now.Sub(p.Created)
}
