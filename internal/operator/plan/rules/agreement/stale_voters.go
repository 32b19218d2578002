package agreement

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/leadership"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// HandleStaleVoters reports the members that have forgotten a membership change, and so count the wrong voters. It
// transfers leadership away from them. Once another member leads, they count as lost.
func HandleStaleVoters(w *planner.Planner) {
	c := w.Cluster
	if !c.Formed() {
		return
	}
	// If a member with an outdated list of voters was removed by hand, its ID stays in the record until its volume is
	// marked as belonging to a removed member.
	ids := slices.DeleteFunc(slices.Clone(c.Latch.StaleVoters), func(id uint64) bool {
		return c.MemberByID(id) != nil || !c.HasTraceOfMember(id)
	})
	stale := c.MembersWith(state.Member.HasStaleVoters)
	for _, m := range stale {
		ids = append(ids, m.ID)
	}
	if !slices.Equal(ids, c.Latch.StaleVoters) {
		w.Ensure(steps.RecordStaleVoters{Members: ids})
	}
	for _, m := range stale {
		if to := leadership.Successor(c, m, true); to != nil && c.Etcd.Listed && leadership.CanTransfer(c, m) {
			w.Propose(planner.Leadership, steps.MoveLeader{From: m.Name, To: to.Name, FromID: m.ID, ToID: to.ID},
				reasons.StaleVoters.Reason, m.Name+" has stale raft voters")
		}
		p := reasons.StaleVoters.About(m.Name)
		if m.Probe.ClaimsLeadership() && c.Etcd.Leader != m.ID {
			p = reasons.SecondLeader.About(m.Name)
		}
		w.Report(p.Do(staleVotersAdvice(c, m)).Blocking())
	}
}

// staleVotersAdvice is the advice for a member with an outdated list of voters. It recommends a replacement only if the
// other members can be a majority, which every removal needs.
func staleVotersAdvice(c *state.Cluster, m state.Member) reasons.Action {
	sound := slices.DeleteFunc(c.Voters(), func(v state.Member) bool {
		return v.HasStaleVoters() || health.WhyDataLost(c, v) != ""
	})
	if len(sound) < quorum.Majority(c.VoterCount()) {
		return reasons.CopyDataToNewCluster
	}
	return reasons.ReplaceStaleMember.With(remedy.ReplaceCommand(c, m))
}
