package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// growingHistory warns that uncompacted history will fill the quota. It blocks nothing, so the cluster stays Ready.
func growingHistory(w *walk) {
	c := w.c
	halfFull := func(m state.Member) bool { return m.Uses(state.HistoryHintPercent) }
	switch {
	case c.AutoCompaction() != nil || quotaReached(c):
	case c.Etcd.History.Growing:
		w.call(reasons.HistoryGrowing, fmt.Sprintf("%d%%", state.HistoryAlertPercent), reasons.HistoryGrowing.Action)
	case w.d.Step == nil && len(w.d.Blocked) == 0 && len(w.d.Pending) == 0 && slices.ContainsFunc(c.Members, halfFull):
		w.pend(v1alpha1.ReasonAsSpecified, "the database uses more than half of its quota, and etcd keeps every old "+
			"revision until it is compacted. Set etcd.autoCompaction, unless a client such as kube-apiserver compacts")
	}
}
