package plan

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// comparisonPoll is how often a comparison is checked on that waits for other voters.
const comparisonPoll = 5 * time.Second

// maxKeptVolumes is the budget of repairs for different data. After that many, the cause is probably a client.
const maxKeptVolumes = 2

// compareData acts on the hashes of members that started without etcd's initial corruption check, or whose comparison
// is due for another reason.
func compareData(w *planner) {
	c := w.c
	switch hashed, passed := hashedVoters(c), passedComparison(c); {
	case c.DataDiffers():
		// The comparison is not repeated after an alarm, which an administrator may disarm to accept the data.
		w.recordCompared(c.Voters())
	case len(hashed) > 1 && c.Agreeing() < len(hashed):
		w.settleDifference(soleDissenter(c, hashed))
	case len(hashed) == 0 && c.DifferenceReported() && c.VoterCount() > 1: // until new hashes disprove it
		w.reportDifference()
		w.wakeAfter(comparisonPoll)
	case len(c.Uncompared()) == 0 && !c.Etcd.ComparisonDue && !c.Etcd.Sampling:
	case len(passed) > 0:
		w.recordCompared(passed)
	case c.Etcd.ComparisonErr != "":
		w.report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"the members' data could not be compared: "+c.Etcd.ComparisonErr).Then("This will be retried"))
		w.wakeAfter(comparisonPoll)
	default:
		w.wakeAfter(comparisonPoll)
	}
}

// settleDifference raises the corruption alarm, as etcd's own checks do, and the rule alarms handles that. The alarm
// stops all writes. So members that were already serving only get it if the operator can repair them by itself.
func (w *planner) settleDifference(dissenter uint64) {
	c := w.c
	m := c.MemberByID(dissenter)
	kept := slices.DeleteFunc(slices.Clone(c.Leftovers.Volumes), func(v state.Volume) bool { return !v.Diverged })
	repairs := m != nil && (requested(c, *m) || replaceable(c, *m) && !c.Ephemeral() && len(kept) < maxKeptVolumes)
	if !repairs && len(c.Uncompared()) == 0 {
		w.reportDifference()
		return
	}
	w.propose(cleanup, steps.RaiseCorrupt{Member: dissenter}, v1alpha1.ReasonAlarm,
		"the members have different data at the same revision")
	w.hold(membership | cleanup)
}

func (w *planner) reportDifference() {
	w.report(reasons.HashesDiffer.Problem().Do(reasons.RemoveCorruptMember.With(w.c.HashCommand())).Blocking())
}

// differentData holds the planned changes until an administrator has decided whose data is correct.
func differentData(w *planner) {
	if w.waitsFor(reasons.HashesDiffer.Reason) {
		w.hold(membership | cleanup)
		w.recordRule()
	}
}

// soleDissenter returns the ID of the only member whose data differs from a majority's, or 0. Invariant: the operator
// calls a member corrupt only if a majority of the voters agree on other data, and it has no revision that they lack:
// it may hold the only copy of acknowledged writes.
func soleDissenter(c *state.Cluster, hashed []state.Member) uint64 {
	dissenters := slices.DeleteFunc(slices.Clone(hashed), c.HoldsSame)
	if len(dissenters) != 1 {
		return 0
	}
	if slices.ContainsFunc(hashed, func(m state.Member) bool { return m.Hash.Revision < dissenters[0].Hash.Revision }) {
		return 0
	}
	return dissenters[0].ID
}
