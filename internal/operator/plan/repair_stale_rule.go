package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// staleVoters names the members that have forgotten a membership change, and takes the leadership from them. Once
// another member leads, they count as lost.
func staleVoters(w *planner) {
	c := w.c
	if !c.Formed() {
		return
	}
	// One that was removed by hand stays on record until its volume is retired.
	ids := slices.DeleteFunc(slices.Clone(c.Latch.StaleVoters), func(id uint64) bool {
		return c.MemberByID(id) != nil || !c.Remembered(id)
	})
	stale := c.MembersWith(state.Member.HasStaleVoters)
	for _, m := range stale {
		ids = append(ids, m.ID)
	}
	if !slices.Equal(ids, c.Latch.StaleVoters) {
		w.ensure(steps.RecordStaleVoters{Members: ids})
	}
	for _, m := range stale {
		if to := nextLeader(c, m, true); to != nil && c.Etcd.Listed && transfersLeadership(c, m) {
			w.propose(leadership, steps.MoveLeader{From: m.Name, To: to.Name, FromID: m.ID, ToID: to.ID},
				reasons.StaleVoters.Reason, m.Name+" has stale raft voters")
		}
		p := reasons.StaleVoters.About(m.Name)
		if m.Probe.ClaimsLeadership() && c.Etcd.Leader != m.ID {
			p = reasons.SecondLeader.About(m.Name)
		}
		w.report(p.Do(staleVotersAdvice(c, m)).Blocking())
	}
}

// staleVotersAdvice asks for a replacement only if the other members can be a majority, which every removal needs.
func staleVotersAdvice(c *state.Cluster, m state.Member) reasons.Action {
	sound := slices.DeleteFunc(c.Voters(), func(v state.Member) bool {
		return v.HasStaleVoters() || goneForGood(c, v) != ""
	})
	if len(sound) < quorum.Majority(c.VoterCount()) {
		return reasons.CopyDataToNewCluster
	}
	return reasons.ReplaceStaleMember.With(askCommand(c, m))
}
