package backups

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// space is what a program measures on the PVC.
func (w *world) space() *report.Space {
	claim := pvc("")
	w.has(claim)
	return &report.Space{Free: max(0, claim.Spec.Resources.Requests.Storage().Value()-w.used), Copy: 1 << 20, Used: w.used}
}

func (w *world) mustWarnOfSpace(when string) {
	w.t.Helper()
	if got := w.condition(v1alpha1.ConditionActionRequired); got.Reason != reasons.BackupVolumeLow.Reason {
		w.t.Errorf("%s, ActionRequired is %+v", when, got)
	}
}

func TestArchiver_VolumeLow(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.used = 900 << 20
	w.run(1)
	w.mustWarnOfSpace("while backups work")
	writes := w.statusWrites
	w.used += 1 << 20
	if w.run(1); !w.is(v1alpha1.ConditionReady) || w.statusWrites != writes {
		t.Errorf("Ready is %+v, after %d more writes of the status", w.condition(v1alpha1.ConditionReady), w.statusWrites-writes)
	}
	follow(w, advice.Follows(t, reasons.ExpandBackupPVC), etcdArchive, w.expand)
	w.used = 1900 << 20
	w.run(1)
	w.mustWarnOfSpace("when the larger volume fills")
}

func TestSnapshots_VolumeLow(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.schedule("@daily")
	w.used = 900 << 20
	w.archiving().mustWarnOfSpace("after the first snapshot")
	for _, obj := range w.list(&batchv1.JobList{}, &corev1.PodList{}) {
		w.remove(obj)
	}
	w.startOperator()
	w.run(1)
	w.mustWarnOfSpace("without the snapshot's Pod")
	follow(w, advice.Follows(t, reasons.ExpandBackupPVC), etcdArchive, func(text string) {
		t.Log(w.condition(v1alpha1.ConditionActionRequired).Message)
		w.used = 100 << 20 // what a shorter retention leaves
		w.tryAgain(text)
	})
}
