package plan

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// transfersLeadership reports whether the member is the leader and can transfer leadership. Only the leader itself can
// do that. If it locks the operator out, or keeps running after its Pod was deleted or replaced, the others must hold
// an election.
func transfersLeadership(c *state.Cluster, m state.Member) bool {
	reachable := m.Probe.Answered || m.Health == state.Unknown && !lockedOut(c, m)
	return c.Etcd.Leader == m.ID && len(c.Voters()) > 1 && reachable
}

// transferLeadership picks another leader before this one is stopped or removed, which would leave the others to wait
// for an election.
func (w *planner) transferLeadership(leader state.Member, activity, fate string) {
	c := w.c
	candidates := slices.DeleteFunc(c.Voters(), func(m state.Member) bool {
		return m.ID == leader.ID || m.Health != state.Healthy
	})
	if len(candidates) == 0 {
		w.report(reasons.Wait(activity, leader.Name+" is the leader, and no other voter is healthy").
			Of(leader.Name).Blocking(membership))
		return
	}
	if missing := w.awaitLinks(leader.ID, activity); missing != "" {
		w.report(reasons.Wait(activity, leader.Name+" must transfer leadership before it is "+fate).Of(leader.Name).
			Then("First, " + missing).Blocking(membership))
		return
	}
	to := bestTransferee(c, candidates)
	w.propose(membership, steps.MoveLeader{From: leader.Name, To: to.Name, FromID: leader.ID, ToID: to.ID}, activity,
		leader.Name+" is about to be "+fate)
}

// bestTransferee is the next leader: preferably a member that is not about to be removed, changed or evicted, and among
// those a ready one that has applied the most.
func bestTransferee(c *state.Cluster, candidates []state.Member) state.Member {
	return slices.MaxFunc(candidates, func(a, b state.Member) int {
		return cmp.Or(
			cmp.Compare(rank(b.Retiring()), rank(a.Retiring())),
			cmp.Compare(needOf(c, b).how, needOf(c, a).how),
			cmp.Compare(rank(cordoned(c, b)), rank(cordoned(c, a))),
			cmp.Compare(rank(a.Pod.Ready), rank(b.Pod.Ready)),
			cmp.Compare(a.Probe.Applied, b.Probe.Applied),
			cmp.Compare(b.Slot, a.Slot),
		)
	})
}

// staysWithLeader reports whether the leadership would come back at once, were it taken from this leader: all others
// are on cordoned nodes; see leaderOffCordonedNode.
func staysWithLeader(c *state.Cluster, m state.Member) bool {
	return c.Etcd.Leader == m.ID && !cordoned(c, m) && len(c.Voters()) > 1 &&
		!slices.ContainsFunc(c.Voters(), func(other state.Member) bool { return other.ID != m.ID && !cordoned(c, other) })
}
