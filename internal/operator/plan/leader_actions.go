package plan

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// transfersLeadership reports whether the member is the leader and can transfer leadership. Only the leader itself can
// do that. If it locks the operator out, or keeps running after its Pod was deleted or replaced, the others must hold
// an election.
func transfersLeadership(c *state.Cluster, m state.Member) bool {
	reachable := m.Probe.Answered || m.Health == state.Unknown && !lockedOut(c, m)
	return c.Etcd.Leader == m.ID && c.VoterCount() > 1 && reachable
}

// transferLeadership picks another leader before this one is stopped or removed, which would leave the others to wait
// for an election.
func (w *planner) transferLeadership(leader state.Member, activity, fate string) {
	to := nextLeader(w.c, leader, true)
	if to == nil {
		w.report(reasons.Wait(activity, leader.Name+" is the leader, and no other voter is healthy").
			Of(leader.Name).Blocking(membership))
		return
	}
	if missing := w.awaitLinks(leader.ID, activity); missing != "" {
		w.report(reasons.Wait(activity, leader.Name+" must transfer leadership before it is "+fate).Of(leader.Name).
			Then("First, " + missing).Blocking(membership))
		return
	}
	w.propose(membership, steps.MoveLeader{From: leader.Name, To: to.Name, FromID: leader.ID, ToID: to.ID}, activity,
		leader.Name+" is about to be "+fate)
}
