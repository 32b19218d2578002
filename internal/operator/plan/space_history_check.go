package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// growingHistory warns that the data or its history will fill the quota, and when.
func growingHistory(c *state.Cluster, report reporter) {
	warn := func(p reasons.Problem) {
		p.Deadline = c.Etcd.FullAt
		report(p)
	}
	switch {
	case quotaReached(c):
	case c.AutoCompaction() == nil && c.Etcd.History.Growing:
		warn(reasons.HistoryGrowing.With(fmt.Sprintf("%d%%", state.HistoryAlertPercent)))
	case almostFull(c):
		todo := []reasons.Action{reasons.DeleteAndCompact}
		if c.AutoCompaction() != nil {
			todo = append(todo, reasons.ShortenRetention)
		}
		warn(reasons.DatabaseAlmostFull.With(fmt.Sprintf("%d%%", state.AlmostFullPercent)).Do(spaceAction(c, todo)))
	}
}

// noCompaction recommends automatic compaction, until growingHistory or the alarm says more.
func noCompaction(c *state.Cluster, report reporter) {
	halfFull := func(m state.Member) bool { return m.Uses(state.HistoryHintPercent) }
	if c.AutoCompaction() == nil && slices.ContainsFunc(c.Members, halfFull) &&
		!quotaReached(c) && !c.Etcd.History.Growing && !almostFull(c) {
		report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"the database uses more than half of its quota, and etcd keeps every old revision until it is compacted").
			Suggest(reasons.CompactUnlessClientDoes))
	}
}
