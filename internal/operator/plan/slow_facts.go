package plan

import (
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// slownessOnlyReported names the setting that switches off the response to slow members; empty if none does.
func slownessOnlyReported(c *state.Cluster) string {
	switch spec := c.Object.Spec; {
	case !member.RepairsAutomatically(c.Object):
		return "spec.repair.mode is Manual"
	case spec.Repair != nil && ptr.Deref(spec.Repair.SlowMembers, "") == v1alpha1.SlowMembersReport:
		return "spec.repair.slowMembers is Report"
	case ptr.Deref(spec.Paused, false):
		return "spec.paused is set"
	default:
		return ""
	}
}

// straggles reports whether the member is far slower than the others, and the operator may respond to that.
func straggles(c *state.Cluster, m state.Member) bool {
	return m.Slowness.Outlier && slownessOnlyReported(c) == ""
}

// toAvoid returns the slow voters that clients should not use. Those that are already avoided come first.
//
// Invariant: the voters that clients can still use are a majority. So at most a minority is avoided, and an avoided
// member returns at once when it is needed.
func toAvoid(c *state.Cluster) []state.Member {
	voters := c.Voters()
	slow := slices.DeleteFunc(slices.Clone(voters), func(m state.Member) bool {
		return !straggles(c, m) || m.Slowness.Recovering && !m.Avoided
	})
	slices.SortStableFunc(slow, func(a, b state.Member) int { return rank(b.Avoided) - rank(a.Avoided) })
	for len(slow) > 0 && len(leftForClients(voters, slow)) < quorum.Majority(len(voters)) {
		slow = slow[:len(slow)-1]
	}
	return slow
}

// leftForClients returns the voters that take clients, other than the avoided ones.
func leftForClients(voters, avoided []state.Member) []state.Member {
	return slices.DeleteFunc(slices.Clone(voters), func(m state.Member) bool {
		return includes(avoided, m) || m.Health == state.Unhealthy || !m.Pod.Ready || m.Pod.Terminating
	})
}

func includes(members []state.Member, m state.Member) bool {
	return slices.ContainsFunc(members, func(other state.Member) bool { return other.ID == m.ID })
}
