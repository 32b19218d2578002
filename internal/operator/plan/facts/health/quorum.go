// Package health says whether a member is lost, crashing or endangered, and whether a majority remains without it.
package health

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// MajorityReady reports whether Kubernetes shows enough member Pods as Ready to form a majority of the voters. If the
// Pods are Ready but the operator sees no quorum, the cause may be the operator's own connection. While etcd's member
// list is unknown, an even number of members is counted as one voter fewer, because one member may be a learner.
func MajorityReady(c *state.Cluster) bool {
	ready, voters := 0, c.VoterCount()
	if !c.Etcd.Listed && voters%2 == 0 {
		voters--
	}
	for _, m := range c.Voters() {
		if m.Pod != nil && m.Pod.Ready && !m.Pod.Terminating {
			ready++
		}
	}
	return ready > 0 && ready >= quorum.Majority(voters)
}

// IsCorrupt reports whether the member is known to be corrupt: etcd's CORRUPT alarm names the member, or the alarm
// names no member and this member's data hash differs from the majority's. In both cases, a majority of the other
// voters must have identical data.
func IsCorrupt(c *state.Cluster, m state.Member) bool {
	return (c.HasCorruptAlarm(m.ID) ||
		(c.HasCorruptAlarmWithoutMember() && c.HashDiffersFromMajority(m))) && MajorityHasSameData(c)
}

// MajorityHasSameData reports whether a majority of the voters has identical data.
func MajorityHasSameData(c *state.Cluster) bool {
	return c.CountVotersWithSameHash() >= quorum.Majority(c.VoterCount())
}

// QuorumMembers returns the membership in the form that quorum.Project takes.
func QuorumMembers(c *state.Cluster) []quorum.Member {
	list := make([]quorum.Member, 0, len(c.Members))
	for _, m := range c.Members {
		if m.Listed || !c.Etcd.Listed {
			list = append(list, quorum.Member{ID: m.ID, Voter: !m.Learner, Healthy: m.Health == state.Healthy})
		}
	}
	for _, f := range c.Etcd.Unmanaged {
		list = append(list, quorum.Member{ID: f.ID, Voter: !f.Learner})
	}
	return list
}

// ProjectQuorum reports whether the change leaves a majority of voters that are known to be healthy.
func ProjectQuorum(c *state.Cluster, kind quorum.Kind, id uint64) quorum.Verdict {
	return quorum.Project(QuorumMembers(c), quorum.Change{Kind: kind, Member: id})
}

// OutvotedByUnmanagedVoters reports whether so many voters were added by hand that the given members are not a
// majority. etcd removes no member without a quorum, so only a recovery helps, unless those voters start.
func OutvotedByUnmanagedVoters(c *state.Cluster, members []state.Member) bool {
	added := len(c.Etcd.Unmanaged)
	return !c.Etcd.Listed && !c.Etcd.Serving && added > 0 && len(members) < quorum.Majority(len(c.Members)+added)
}

// OutvotedAdvice is what to do about voters that were added by hand, while there is no quorum. A member that restarts
// without a quorum serves nothing, not even a snapshot.
func OutvotedAdvice(c *state.Cluster) reasons.Action {
	if !OutvotedByUnmanagedVoters(c, c.Members) {
		return reasons.NoAction // the quorum returns with the cluster's own members
	}
	name := c.Object.Name + " -n " + c.Object.Namespace
	return reasons.SaveSnapshotWhileOutvoted.With(name)
}

// MustMoveToLowerSlot reports whether the member has a slot beyond spec.replicas, and must move to a lower
// slot.
func MustMoveToLowerSlot(c *state.Cluster, m state.Member) bool {
	return m.IsTemporaryExtraVoter() && m.Slot >= c.Replicas()
}

// IsTemporaryExtra reports whether the member is the temporary extra member of a relocation. Its slot is beyond
// spec.replicas because it stands in for another member, and not because of a scale-down.
func IsTemporaryExtra(c *state.Cluster, m state.Member) bool {
	return MustMoveToLowerSlot(c, m) && !m.ScaledDown()
}

// LacksFormerVoter reports whether the cluster has lost a voter that is not replaced yet. The member Services show how
// many voters there were, because they are kept until the cluster is complete again.
func LacksFormerVoter(c *state.Cluster) bool {
	return c.VoterCount() < min(c.Replicas(), len(c.MemberServices))
}

// OnlyMemberHasStandIn reports whether an extra voter stands in for a single member that is being relocated. Clients
// know only the name of member 0 then, so that name must lead to whichever member serves. This lasts through a scale-up
// until there is a second voter, and does not apply while several members are scaled down to one.
func OnlyMemberHasStandIn(c *state.Cluster) bool {
	others := c.MembersWith(func(m state.Member) bool { return !m.Learner && m.Slot != 0 })
	if len(others) == 0 || slices.ContainsFunc(others, func(m state.Member) bool { return !m.IsTemporaryExtraVoter() }) {
		return false
	}
	if c.Replicas() == 1 {
		return c.VoterCount() <= 2
	}
	return c.Etcd.Listed && c.VoterCount() == 1
}
