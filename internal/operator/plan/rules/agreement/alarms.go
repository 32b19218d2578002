// Package agreement keeps members from disagreeing about their voters or their data, and handles etcd's corruption
// alarm.
package agreement

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// HandleAlarms blocks membership changes while etcd has an alarm other than a full quota.
func HandleAlarms(w *planner.Planner) {
	for _, a := range w.Cluster.Etcd.Alarms {
		switch means := a.Meaning(); {
		case means.Fence:
			// Invariant: the alarm with which a takeover stops all writes (the fence) is never disarmed here. The cluster that
			// set the alarm may already serve this data.
			reportTakeoverAlarm(w, a)
		case means.DataDiffers:
			handleCorruption(w, a)
		case !means.QuotaReached:
			handleUnknownAlarm(w, a)
		}
	}
}

// reportTakeoverAlarm reports the alarm with which another cluster stops all writes here, in order to copy the data and
// take over. Members that are down are still restarted.
func reportTakeoverAlarm(w *planner.Planner, a state.Alarm) {
	w.Report(reasons.Fenced.About(metadata.FormatID(a.ID)).Then("No data is corrupt").Do(reasons.Fenced.Action).
		Blocking(planner.Membership | planner.Cleanup).Brief())
}

// handleUnknownAlarm handles an alarm that is newer than this operator. The alarm may concern the data of any member,
// so no volume is deleted, and no member is removed, relocated or restarted unless it is lost. Lost or missing members
// are still replaced, because that destroys no data.
func handleUnknownAlarm(w *planner.Planner, a state.Alarm) {
	c, forbidden := w.Cluster, planner.Membership|planner.Cleanup
	if c.Learner() != nil || c.VoterCount() < c.Replicas() ||
		slices.ContainsFunc(c.Voters(), func(m state.Member) bool { return health.WhyLost(c, m) != "" }) {
		forbidden = planner.Cleanup
	}
	w.Report(reasons.UnknownAlarm.About(a.Type))
	w.Report(reasons.Wait(v1alpha1.ReasonAlarm,
		"etcd has raised the alarm "+a.Type+" for "+a.Member+", which this operator does not recognize").
		Then("Until it is disarmed, only lost members are replaced, and no volume is deleted").Blocking(forbidden))
}

// handleCorruption handles a corruption alarm, during which etcd rejects writes. repair.ReplaceLost replaces the
// corrupt member, and the alarm is then disarmed. If no majority shows whose data is wrong, an administrator must
// decide.
func handleCorruption(w *planner.Planner, a state.Alarm) {
	c := w.Cluster
	alarm := func(what string) reasons.Problem {
		return reasons.Wait(v1alpha1.ReasonAlarm, "etcd reports "+a.Type+what).About(reasons.Corruption)
	}
	unsettled := alarm(" for " + a.Member + " and is rejecting writes").Blocking(planner.Membership | planner.Cleanup)
	wrong := c.MembersWith(func(m state.Member) bool { return (a.ID == 0 || a.ID == m.ID) && health.IsCorrupt(c, m) })
	switch {
	case alarmConcernsRecoveredData(c, a):
		w.Report(reasons.DataDiffers.About(a.Member).Do(reasons.AcceptData))
		w.Report(unsettled.Then("The cluster was recovered from the data of one member, and that data may be corrupt"))
	case canDisarmCorruptionAlarm(c, a):
		w.Propose(planner.Cleanup, steps.DisarmAlarm{Type: a.Type, Member: a.ID}, v1alpha1.ReasonAlarm,
			"all members hold the same data")
		w.Report(alarm(" and is rejecting writes until the alarm is disarmed"))
	case len(wrong) > 0:
		w.Report(alarm(": the data of " + state.JoinNames(wrong) + " differs from the majority's").
			Then("etcd rejects writes until that member is replaced"))
	case c.Etcd.Hashing && (a.ID == 0 || !health.MajorityHasSameData(c)):
		w.Report(unsettled.Then("The operator is comparing the members' data"))
	default:
		w.Report(reasons.DataDiffers.About(a.Member).Do(corruptionAdvice(c)))
		w.Report(unsettled.Then(fmt.Sprintf("The hashes of %d of %d voters agree, which does not show whose data is wrong",
			c.CountVotersWithSameHash(), c.VoterCount())))
	}
}

// alarmConcernsRecoveredData reports whether the alarm is, or may be, about the data that this cluster was recovered
// from. All other members copied their data from the one member that the recovery chose, so their agreement proves
// nothing.
func alarmConcernsRecoveredData(c *state.Cluster, a state.Alarm) bool {
	return slices.ContainsFunc(c.Reseeds, func(r *state.Reseed) bool {
		return r.Loss.Chosen != 0 && (r.Loss.Chosen == a.ID || (a.ID == 0 && c.CountVotersWithSameHash() == c.VoterCount()))
	})
}

// canDisarmCorruptionAlarm reports whether the alarm can be disarmed. Invariant: etcd's linearizable member list no
// longer has the member that the alarm names, and a majority holds identical data. If the alarm names no member, there
// are several voters, and all hold identical data up to the same last revision.
func canDisarmCorruptionAlarm(c *state.Cluster, a state.Alarm) bool {
	if a.ID != 0 {
		return c.Etcd.Listed && c.MemberByID(a.ID) == nil && health.MajorityHasSameData(c)
	}
	voters := c.Voters()
	return c.Etcd.Listed && len(voters) > 1 && c.CountVotersWithSameHash() == len(voters) && !state.RevisionsDiffer(voters)
}

// corruptionAdvice is the advice for when no majority shows whose data is correct. The operator replaces no member in
// that state, so the user has to run etcdctl. New members get the data of the members that remain.
func corruptionAdvice(c *state.Cluster) reasons.Action {
	if c.CountVotersWithSameHash() == c.VoterCount() && !state.RevisionsDiffer(c.Voters()) {
		return reasons.DisarmAlarm
	}
	gone := slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return health.WhyDataLost(c, m) == "" })
	if len(gone) > 0 {
		return reasons.RemoveLostMembers.With(state.JoinNames(gone))
	}
	return reasons.RemoveCorruptMember.With(c.HashCommand())
}
