package plan

import (
	"cmp"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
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

// tooSlowToLead reports whether the member is, or may be, far slower than the others, and the operator may respond.
func tooSlowToLead(c *state.Cluster, m state.Member) bool {
	return (m.Slowness.Outlier || m.Slowness.Suspected) && slownessOnlyReported(c) == ""
}

// toAvoid returns the slow voters that clients should not use. One that is slow now takes the place of one that is
// recovering. No more are avoided while too few others take clients, but none returns for that.
func toAvoid(c *state.Cluster) []state.Member {
	voters := c.Voters()
	slow := slices.DeleteFunc(slices.Clone(voters), func(m state.Member) bool {
		return !m.Slowness.Outlier || slownessOnlyReported(c) != "" || !m.Avoided &&
			(m.Slowness.Recovering || len(leftForClients(voters, []state.Member{m})) < quorum.Majority(len(voters)))
	})
	slices.SortStableFunc(slow, func(a, b state.Member) int {
		return cmp.Or(rank(a.Slowness.Recovering)-rank(b.Slowness.Recovering), rank(b.Avoided)-rank(a.Avoided))
	})
	if most := mostAvoided(c); len(slow) > most {
		return slow[:most]
	}
	return slow
}

// slownessExplains reports whether that is why the member does not serve.
func slownessExplains(m state.Member) bool {
	return m.Slow() && !m.Slowness.Recovering && !m.Process.Hung() && (m.Avoided || m.StoppedServing())
}

// strandsClients reports whether an avoided member keeps failing the clients that connected before.
func strandsClients(m state.Member) bool {
	return m.Avoided && m.Slowness.Failing > 0 && m.Pod != nil && m.Pod.Running && !m.Pod.Terminating &&
		m.Pod.Clients == state.ClientsClosing
}

// restartedRecently reports whether the member has used up its budget of restarts for being slow.
func restartedRecently(c *state.Cluster, m state.Member) bool {
	return m.Volume != nil && !withinBudget(c, m, m.Volume.SlowRestart)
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

// slowAdvice is what to do about a slow member.
func slowAdvice(c *state.Cluster, m state.Member) reasons.Action {
	top := "To see which clients cause load, run kubectl quorate top " + c.Object.Name + " -n " + c.Object.Namespace
	switch s := m.Slowness; {
	case s.Cause == v1alpha1.SlowCPU:
		return reasons.ReduceLoad.With(top)
	case !s.Outlier && s.Cause == v1alpha1.SlowDisk:
		return reasons.MemberSlow.Action
	case !s.Outlier:
		return reasons.RaiseHeartbeat.With(top)
	case s.Cause == v1alpha1.SlowDisk:
		return reasons.CheckSlowDisk.With(m.NodeName(), replaceCommand(c, m))
	default:
		return reasons.CheckSlowNetwork.With(m.NodeName(), replaceCommand(c, m))
	}
}
