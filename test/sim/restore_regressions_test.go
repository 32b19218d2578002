package sim

import (
	"slices"
	"strings"
	"testing"
)

// These schedules failed once. They are written as code, so that new actions do not change them. Each begins with a
// cluster that serves and a restore of revision 1, and must end with the data of the last restore.
func TestRestore_PastFailures(t *testing.T) {
	for was, schedule := range map[string]func(*world){
		"the cluster was switched to a PVC that was being deleted":                deleteRecordedCopy,
		"a restore that was replaced before it served was never concluded":        restoreTwiceAsleep,
		"a former Pod's report caused an empty volume to be recorded as the data": reportOfFormerPod,
	} {
		t.Run(was, func(t *testing.T) {
			w := newWorld(4)
			defer w.endOperations()
			w.tls = plainText()
			create(w, 3, false)
			w.steps(12)
			w.askRestore(1, withConsent)
			schedule(w)
			w.settleRestores()
			want, has := archived(*w.restores.last.To.Revision), w.etcd.AcknowledgedWrites(w.formed)
			if !slices.Equal(has[:min(len(has), len(want))], want) {
				w.fail("the cluster has %v, want it to begin with %v", has, want)
			}
			if w.failed() {
				t.Fatalf("%s\n\ntrace:\n%s", strings.Join(w.failures, "\n"), strings.Join(w.trace, "\n"))
			}
		})
	}
}

// mustReach lets the operator work until the condition holds, and fails if it never does.
func (w *world) mustReach(what string, reached func() bool) {
	if !w.workUntil(reached) {
		w.fail("it never happened that %s", what)
	}
}

func deleteRecordedCopy(w *world) {
	w.mustReach("the data is recorded", w.copyRecorded)
	w.deleteRestoredCopy()
}

func restoreTwiceAsleep(w *world) {
	w.hibernate(true)
	w.mustReach("the first restore switches", func() bool { return len(w.restores.done) == 1 })
	w.steps(3)
	w.askRestore(2, withConsent)
	w.mustReach("the second restore switches", func() bool { return len(w.restores.done) == 2 })
}

// reportOfFormerPod has the other operator see the first Pod's report next to the second PVC, which has the same name.
func reportOfFormerPod(w *world) {
	w.mustReach("the data is recorded", w.copyRecorded)
	w.operators[1].cache.sync()
	w.takeRestoreBack()
	w.steps(1)
	w.askRestoreAgain()
	w.mustReach("the PVC is recreated", func() bool {
		r := w.restoring()
		return r != nil && len(w.pvcsWith(r.To)) > 0 && !w.copyRecorded()
	})
	w.operators[1].cache.syncBut("Pod")
	w.reconcile(1)
}
