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
	stale := membersThat(c, state.Member.HasStaleVoters)
	var ids []uint64
	for _, m := range stale {
		ids = append(ids, m.ID)
	}
	if c.Formed() && !slices.Equal(ids, c.Latch.StaleVoters) {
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
		w.report(p.Do(staleVotersAdvice(c, m, len(stale))).Blocking())
	}
}

func staleVotersAdvice(c *state.Cluster, m state.Member, stale int) reasons.Action {
	if c.VoterCount()-stale < quorum.Majority(c.VoterCount()-1) {
		return reasons.CopyDataToNewCluster
	}
	return reasons.ReplaceStaleMember.With(askCommand(c, m))
}
