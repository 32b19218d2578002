package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// addLearner adds a member to the slot when all voters are healthy, and none is on its way. It becomes a voter once it
// is in sync; see learnerInFlight.
func (w *planner) addLearner(slot int, activity, want string) {
	c := w.c
	if c.Learner() != nil {
		return
	}
	if !c.AllVotersHealthy() {
		w.report(reasons.Wait(activity, want).
			Then("A member will be added once all voters are healthy: " + c.UnhealthyVoters()).Blocking(membership))
		return
	}
	if c.TLS != nil && !c.TLS.Usable() {
		w.report(reasons.Wait(activity, want).Then("The certificates are not ready yet"))
		return
	}
	if m := voterRejectingJoiners(c); m != nil {
		w.awaitAcceptance(*m, activity, want)
		return
	}
	if verdict := project(w.c, quorum.AddLearner, 0); !verdict.Allowed {
		w.report(reasons.Wait(activity, want).Then("This must wait: " + verdict.Reason).Blocking(membership))
		return
	}
	w.propose(membership, steps.AddLearner{
		Slot: slot, Name: metadata.MemberName(c.Object.Name, slot),
		PeerURL: joinerPeerURL(c, slot),
	}, activity, want)
	if w.step() == nil && !w.waitsFor(activity) {
		w.report(reasons.Wait(activity, want).Then("This is the next step"))
	}
}

// awaitAcceptance reports that a voter would reject a new member, and transfers leadership away from one that cannot
// restart before the addition.
func (w *planner) awaitAcceptance(m state.Member, activity, want string) {
	c := w.c
	if c.Ephemeral() {
		w.report(reasons.Wait(activity, m.Name+" cannot accept a new member until it restarts, which would lose its data").
			Do(reasons.Either(reasons.CopyData)))
	} else {
		w.report(reasons.Wait(activity, want).Then(m.Name + " cannot accept a new member until it restarts"))
	}
	accepts := func(other state.Member) bool { return other.Health == state.Healthy && !rejectsJoiners(c, other) }
	fate := "restarted"
	if whyCannotStart(c, m) != "" {
		fate = "replaced"
	}
	if (c.VoterCount() == 2 || fate == "replaced") && transfersLeadership(c, m) &&
		slices.ContainsFunc(c.Voters(), accepts) {
		w.transferLeadership(m, activity, fate)
	}
}
