// Package leadership says which voter should lead, and whether the followers could follow a new leader.
package leadership

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/traffic"
	"github.com/quorate/quorate/internal/operator/plan/facts/trust"
)

// LeaderScore says how well a voter suits as the leader. Each bit outweighs all lower ones.
type LeaderScore int

const (
	isPreferred LeaderScore = 1 << iota
	raisesVersion
	isNotSlow
	isNotCordoned
)

// LeaderScoreOf returns how well the voter suits as the leader.
func LeaderScoreOf(c *state.Cluster, m state.Member) LeaderScore {
	preferred := m.Name == c.Object.Annotations[v1alpha1.AnnotationPreferredLeader] && !StalledClusterVersion(c, m)
	return isNotCordoned.when(!nodes.IsCordoned(c, m)) | isNotSlow.when(!traffic.TooSlowToLead(c, m)) |
		raisesVersion.when(!StalledClusterVersion(c, m)) | isPreferred.when(preferred)
}

func (m LeaderScore) when(earned bool) LeaderScore {
	return m * LeaderScore(state.OneIf(earned))
}

// StalledClusterVersion reports whether the member has led without deciding the cluster version that an upgrade waits
// for.
func StalledClusterVersion(c *state.Cluster, m state.Member) bool {
	return slices.Contains(c.Etcd.VersionStall.Leaders, m.ID)
}

// FarAbove reports whether m exceeds other for a stronger reason than the preferred-leader annotation, so that a
// leadership transfer should not wait.
func (m LeaderScore) FarAbove(other LeaderScore) bool { return m&^isPreferred > other&^isPreferred }

// Successor decides who should lead instead of the leader; nil if no one should. If the leader is leaving, any healthy
// voter is better than an election.
//
// Invariant: a leader that is not leaving only gives way to a voter with a higher score that is there to stay. So
// leadership never moves back and forth.
func Successor(c *state.Cluster, leader state.Member, leaving bool) *state.Member {
	// No member can join under a leader that rejects it, and redundancy comes before speed.
	rejects := func(m state.Member) int { return state.OneIf(trust.RejectsNewMembers(c, m)) }
	candidates := slices.DeleteFunc(c.Voters(), func(m state.Member) bool {
		if m.ID == leader.ID || m.Health != state.Healthy {
			return true
		}
		better := LeaderScoreOf(c, m) > LeaderScoreOf(c, leader) && !traffic.TooSlowToLead(c, m) &&
			rejects(m) <= rejects(leader)
		// A rollout may be stuck, so a slow leader does not wait for one.
		restarts := drift.NeedOf(c, m).Treatment != drift.Untouched && !traffic.TooSlowToLead(c, leader)
		return !leaving && (!better || restarts || !IsStableVoter(c, m))
	})
	if len(candidates) == 0 {
		return nil
	}
	return new(slices.MaxFunc(candidates, func(a, b state.Member) int {
		return cmp.Or(
			cmp.Compare(state.OneIf(b.Retiring()), state.OneIf(a.Retiring())),
			cmp.Compare(rejects(b), rejects(a)),
			cmp.Compare(state.OneIf(traffic.TooSlowToLead(c, b)), state.OneIf(traffic.TooSlowToLead(c, a))),
			cmp.Compare(state.OneIf(willBeRemoved(c, b)), state.OneIf(willBeRemoved(c, a))),
			cmp.Compare(drift.NeedOf(c, b).Treatment, drift.NeedOf(c, a).Treatment),
			cmp.Compare(LeaderScoreOf(c, a), LeaderScoreOf(c, b)),
			cmp.Compare(state.OneIf(a.Pod.Ready), state.OneIf(b.Pod.Ready)),
			// Followers dial a new leader to renew leases, and each attempt at its former address takes 2 s.
			cmp.Compare(min(a.Pod.RunningFor, StaleAddressTime), min(b.Pod.RunningFor, StaleAddressTime)),
			cmp.Compare(a.Probe.Applied, b.Probe.Applied),
			cmp.Compare(b.Slot, a.Slot),
		)
	}))
}

// willBeRemoved reports whether a scale-down or a relocation will remove the voter. As the leader, it would cost a
// second transfer, and etcd drops the writes that are forwarded during each.
func willBeRemoved(c *state.Cluster, m state.Member) bool {
	return (m.Slot >= c.Replicas() && c.VoterCount() > c.Replicas()) || drift.NeedOf(c, m).Treatment == drift.Relocated
}

// IsStableVoter reports whether a healthy voter is ready, is not about to be removed, and has a working node.
func IsStableVoter(c *state.Cluster, m state.Member) bool {
	if !m.Pod.Ready || m.Retiring() {
		return false
	}
	if voters := c.Voters(); len(voters) > c.Replicas() && drift.SurplusVoter(c, voters).ID == m.ID {
		return false
	}
	n := c.Nodes[m.Pod.Node]
	return c.Nodes == nil || (n.Ready && !n.OutOfService)
}

// CanTransfer reports whether the member is the leader and can transfer leadership. Only the leader itself can
// do that. If it locks the operator out, or keeps running after its Pod was deleted or replaced, the others must hold
// an election.
func CanTransfer(c *state.Cluster, m state.Member) bool {
	reachable := m.Probe.Answered || (m.Health == state.Unknown && !trust.RejectsOperator(c, m))
	return c.Etcd.Leader == m.ID && c.VoterCount() > 1 && reachable
}
