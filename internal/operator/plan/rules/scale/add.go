package scale

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/leadership"
	"github.com/quorate/quorate/internal/operator/plan/facts/trust"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures"
	"github.com/quorate/quorate/internal/operator/steps"
)

// addLearner adds a learner in the slot, if all voters are healthy and there is no learner yet. The learner
// becomes a voter once it is in sync; see AdvanceLearner.
func addLearner(w *planner.Planner, slot int, activity, want string) {
	c := w.Cluster
	if c.Learner() != nil {
		return
	}
	if !c.AllVotersHealthy() {
		w.Report(reasons.Wait(activity, want).
			Then("A member will be added once all voters are healthy: " + c.DescribeUnhealthyVoters()).
			Blocking(planner.Membership))
		return
	}
	if c.TLS != nil && !c.TLS.Usable() {
		w.Report(reasons.Wait(activity, want).Then("The certificates are not ready yet"))
		return
	}
	if m := voterRejectingNewMembers(c); m != nil {
		handleVoterRejectingNewMembers(w, *m, activity, want)
		return
	}
	if verdict := health.ProjectQuorum(c, quorum.AddLearner, 0); !verdict.Allowed {
		w.Report(reasons.Wait(activity, want).Then("This must wait: " + verdict.Reason).Blocking(planner.Membership))
		return
	}
	w.Propose(planner.Membership, steps.AddLearner{
		Slot: slot, Name: metadata.MemberName(c.Object.Name, slot),
		PeerURL: newMemberPeerURL(c, slot),
	}, activity, want)
	if w.Step() == nil && !w.WaitsFor(activity) {
		w.Report(reasons.Wait(activity, want).Then("A member is added next"))
	}
}

// handleVoterRejectingNewMembers reports that a voter would reject a new member, and transfers leadership away from
// that voter if it cannot restart before the addition.
func handleVoterRejectingNewMembers(w *planner.Planner, m state.Member, activity, want string) {
	c := w.Cluster
	if c.Ephemeral() {
		w.Report(reasons.Wait(activity, m.Name+" cannot accept a new member until it restarts, which would lose its data").
			Do(reasons.Either(reasons.CopyData)))
	} else {
		w.Report(reasons.Wait(activity, want).Then(m.Name + " cannot accept a new member until it restarts"))
	}
	accepts := func(other state.Member) bool {
		return other.Health == state.Healthy && !trust.RejectsNewMembers(c, other)
	}
	fate := "restarted"
	if launch.WhyCannotStart(c, m) != "" {
		fate = "replaced"
	}
	if (c.VoterCount() == 2 || fate == "replaced") && leadership.CanTransfer(c, m) &&
		slices.ContainsFunc(c.Voters(), accepts) {
		procedures.TransferLeadership(w, m, activity, fate)
	}
}

// voterRejectingNewMembers is a voter that keeps new members from joining, and that is the leader or can be restarted
// immediately; nil if there is none. Either it does not trust the CA of the published peer certificate, because the old
// CA was lost or has expired, or that certificate has expired and is renewed by a CA that it does not trust yet. Other
// such voters may only be restartable after a member has joined, or never, if their volume would be deleted with their
// Pod.
func voterRejectingNewMembers(c *state.Cluster) *state.Member {
	voters := c.Voters()
	healthy := 0
	for _, m := range voters {
		healthy += state.OneIf(m.Health == state.Healthy)
	}
	for _, m := range voters {
		dispensable := len(voters) == 1 || healthy-state.OneIf(m.Health == state.Healthy) >= quorum.Majority(len(voters))
		if trust.RejectsNewMembers(c, m) && (m.ID == c.Etcd.Leader || (dispensable && launch.WhyCannotStart(c, m) == "")) {
			return &m
		}
	}
	return nil
}

// newMemberPeerURL is the peer URL of a new member. It uses https only if every member can dial that, because any of
// them may become the leader and have to send it a snapshot.
func newMemberPeerURL(c *state.Cluster, slot int) string {
	return metadata.PeerURLWith(c.Object, slot, c.AllHaveCertificates())
}
