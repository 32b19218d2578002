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

// compareData takes the place of etcd's initial corruption check for members that started without it. Like etcd's check
// after a compaction, it raises the corruption alarm if the data differs, and the rule alarms handles that.
func compareData(w *planner) {
	c := w.c
	switch hashed, passed := hashedVoters(c), passedComparison(c); {
	case c.DataDiffers():
		// The comparison is not repeated after an alarm, which an administrator may disarm to accept the data.
		w.recordCompared(c.Voters())
	case len(c.Uncompared()) == 0:
	case len(passed) > 0:
		w.recordCompared(passed)
	case len(hashed) > 1 && c.Agreeing() < len(hashed):
		w.propose(cleanup, steps.RaiseCorrupt{Member: soleDissenter(c, hashed)}, v1alpha1.ReasonAlarm,
			"the members have different data at the same revision")
		w.hold(membership | cleanup)
	case c.Etcd.ComparisonErr != "":
		w.report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"the members' data has not been compared since their start: "+c.Etcd.ComparisonErr).Then("This will be retried"))
	default:
		w.wakeAfter(comparisonPoll)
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
