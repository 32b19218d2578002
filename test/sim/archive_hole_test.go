package sim

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestArchiveHole_AutomaticRestoreIsTurnedOnAgain(t *testing.T) {
	w := atRestWith(t, 1)
	w.approveProposals(w.reapplyWithHole())
	w.rest()
	w.shows(`remove "replaces"`)
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Restore.Replaces, s.Restore.To = nil, nil })
	if w.rest(); says(describeStatus(w.cluster()), "replaces") {
		t.Errorf("the note stays: %s", describeStatus(w.cluster()))
	}
}

func TestArchiveHole_RepairedArchiveIsInspectedAgain(t *testing.T) {
	w := atRestWith(t, 1)
	w.loseAllAndASegment()
	w.awaitPlan()
	v, former := &w.losses.vault, w.cluster().Status.QuorumLoss
	v.values, v.beyondHole = append(v.values, "in the repaired segment"), 0
	must(w.store.remove(refOf(w.pod(w.named(strings.Join(former.Plan, " "), "delete pod "))), nil, false))
	w.await("a plan with the whole archive", func() bool {
		loss := w.cluster().Status.QuorumLoss
		return loss != nil && loss.ID != former.ID && says(loss.MayBeLost, fmt.Sprint("after revision ", v.revision()))
	})
}
