package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// growingHistory warns that uncompacted history will fill the quota. It blocks nothing, so the cluster stays Ready.
func growingHistory(w *planner) {
	c := w.c
	halfFull := func(m state.Member) bool { return m.Uses(state.HistoryHintPercent) }
	switch {
	case c.AutoCompaction() != nil || quotaReached(c):
	case c.Etcd.History.Growing:
		w.report(reasons.HistoryGrowing.With(fmt.Sprintf("%d%%", state.HistoryAlertPercent)))
	case w.idle() && len(w.d.Problems.Notes()) == 0 && slices.ContainsFunc(c.Members, halfFull):
		w.report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"the database uses more than half of its quota, and etcd keeps every old revision until it is compacted").
			Then("Set etcd.autoCompaction, unless a client such as kube-apiserver compacts"))
	}
}
