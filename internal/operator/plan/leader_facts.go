package plan

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

// merit says how well a voter suits as the leader. Each bit outweighs all lower ones.
type merit int

const (
	isPreferred merit = 1 << iota
	raisesVersion
	isNotSlow
	isNotCordoned
)

func meritOf(c *state.Cluster, m state.Member) merit {
	preferred := m.Name == c.Object.Annotations[v1alpha1.AnnotationPreferredLeader] && !stallsVersion(c, m)
	return merit(rank(!cordoned(c, m)))*isNotCordoned | merit(rank(!tooSlowToLead(c, m)))*isNotSlow |
		merit(rank(!stallsVersion(c, m)))*raisesVersion | merit(rank(preferred))*isPreferred
}

// stallsVersion reports whether the member has led without deciding the cluster version that an upgrade waits for.
func stallsVersion(c *state.Cluster, m state.Member) bool {
	return slices.Contains(c.Etcd.VersionStall.Leaders, m.ID)
}

// farAbove reports whether the merit is higher for more than a preference, so that a transfer should not wait.
func (m merit) farAbove(other merit) bool { return m&^isPreferred > other&^isPreferred }

// nextLeader decides who should lead instead of the leader; nil if no one should. If the leader is leaving, any healthy
// voter is better than an election.
//
// Invariant: a leader that is not leaving only gives way to a voter with more merit that is there to stay. So
// leadership never moves back and forth.
func nextLeader(c *state.Cluster, leader state.Member, leaving bool) *state.Member {
	candidates := slices.DeleteFunc(c.Voters(), func(m state.Member) bool {
		if m.ID == leader.ID || m.Health != state.Healthy {
			return true
		}
		better := meritOf(c, m) > meritOf(c, leader) && !tooSlowToLead(c, m)
		// A rollout may be stuck, so a slow leader does not wait for one.
		restarts := needOf(c, m).how != untouched && !tooSlowToLead(c, leader)
		return !leaving && (!better || restarts || !staysInPlace(c, m))
	})
	if len(candidates) == 0 {
		return nil
	}
	return new(slices.MaxFunc(candidates, func(a, b state.Member) int {
		return cmp.Or(
			cmp.Compare(rank(b.Retiring()), rank(a.Retiring())),
			cmp.Compare(rank(tooSlowToLead(c, b)), rank(tooSlowToLead(c, a))),
			cmp.Compare(rank(leavesLater(c, b)), rank(leavesLater(c, a))),
			cmp.Compare(needOf(c, b).how, needOf(c, a).how),
			cmp.Compare(meritOf(c, a), meritOf(c, b)),
			cmp.Compare(rank(a.Pod.Ready), rank(b.Pod.Ready)),
			cmp.Compare(a.Probe.Applied, b.Probe.Applied),
			cmp.Compare(b.Slot, a.Slot),
		)
	}))
}

// leavesLater reports whether a scale-down or a relocation will remove the voter. As the leader, it would cost a second
// transfer, and etcd drops the writes that are forwarded during each.
func leavesLater(c *state.Cluster, m state.Member) bool {
	return m.Slot >= c.Replicas() && c.VoterCount() > c.Replicas() || needOf(c, m).how == relocated
}

// staysInPlace reports whether a healthy voter is ready, is not about to be removed, and has a working node.
func staysInPlace(c *state.Cluster, m state.Member) bool {
	if !m.Pod.Ready || m.Retiring() {
		return false
	}
	if voters := c.Voters(); len(voters) > c.Replicas() && surplus(c, voters).ID == m.ID {
		return false
	}
	n := c.Nodes[m.Pod.Node]
	return c.Nodes == nil || n.Ready && !n.OutOfService
}

// regainsLeadership reports whether the member leads, and would get the leadership back at once if it gave it up.
func regainsLeadership(c *state.Cluster, m state.Member) bool {
	if c.Etcd.Leader != m.ID || tooSlowToLead(c, m) {
		return false
	}
	next := nextLeader(c, m, true)
	return next != nil && meritOf(c, m).farAbove(meritOf(c, *next))
}

// whyCannotLead says why the voter must not take over from the leader on request; empty if it may.
func whyCannotLead(c *state.Cluster, leader, m state.Member) string {
	switch {
	case m.Health != state.Healthy:
		return "it " + m.Reason
	case tooSlowToLead(c, m):
		return "it is slow, or requests were while it led"
	case !staysInPlace(c, m) || meritOf(c, m) <= meritOf(c, leader):
		return "it or its node is about to stop"
	case stopsEvenAsLeader(c, m):
		return "it must be restarted or replaced first: " + needOf(c, m).why
	default:
		return ""
	}
}

// stopsEvenAsLeader reports whether the voter is the next one that a rollout stops, although the leader comes last.
func stopsEvenAsLeader(c *state.Cluster, m state.Member) bool {
	leading := *c
	leading.Etcd.Leader = m.ID
	next, _ := nextToChange(&leading)
	stalled := !c.AllVotersHealthy() || c.VoterCount() < c.Replicas()
	return next.ID == m.ID && !stalled || rejectsJoiners(c, m)
}
