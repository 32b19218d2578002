package sim

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// consent is what a user writes into spec.restore.replaces.
type consent string

const (
	withConsent  consent = "with consent"
	noConsent    consent = "without consent"
	wrongConsent consent = "with consent for another cluster"
	// undecided names the cluster, but leaves out leasedKeys.
	undecided consent = "with replaces alone"
)

// askRestore asks for a revision of the archive. The consent is copied from the status, which may be out of date.
func (w *world) askRestore(revision int64, how consent) {
	spec := &v1alpha1.RestoreSpec{
		From: v1alpha1.RestoreSource{Archive: &v1alpha1.ArchiveLocation{
			Folder: "shop/demo", Destination: v1alpha1.ArchiveDestination{S3: &v1alpha1.S3Destination{Bucket: "backups"}},
		}},
		To: &v1alpha1.RestoreTarget{Revision: &revision},
	}
	switch how {
	case withConsent, undecided:
		w.endForceDeleted()
		spec.Replaces = w.cluster().Status.ClusterID
	case wrongConsent:
		spec.Replaces = new("123456789abcdef")
	case noConsent:
	}
	switch last := w.restores.last; {
	case how == undecided:
	case last != nil && !last.DropsLeasedKeys(): // every second request
		spec.LeasedKeys = new(v1alpha1.LeasedKeysDrop)
	case how != noConsent:
		spec.LeasedKeys = new(v1alpha1.LeasedKeysRestore)
	}
	w.restores.last = spec
	w.editSpec(fmt.Sprintf("restore revision %d %s", revision, how), func(s *v1alpha1.EtcdClusterSpec) { s.Restore = spec })
}

// approveRestore does what the status asks of a restore into a cluster that has data.
func (w *advised) approveRestore(text string) {
	w.editRestore(func(r *v1alpha1.RestoreSpec) {
		r.Replaces = new(w.named(text, "replaces to "))
		r.LeasedKeys = new(v1alpha1.LeasedKeys(w.named(text, "leasedKeys to ")))
	})
}

// takeRestoreBack removes spec.restore.
func (w *world) takeRestoreBack() {
	switch r := w.restoring(); {
	case r == nil || w.cluster().Spec.Restore == nil:
	case w.dataRestored(r):
		w.seen.faults[takenBackLate]++
	default:
		w.seen.faults[takenBackEarly]++
	}
	w.restores.fromBirth = false
	w.editSpec("no restore", func(s *v1alpha1.EtcdClusterSpec) { s.Restore = nil })
}

// withdrawRefused removes a restore that the status refuses. The refusal must be justified.
func (w *world) withdrawRefused() {
	if spec := w.cluster().Spec.Restore; w.formed != 0 && w.permitted(spec) || w.carriedOut(spec) {
		w.fail("a restore is refused although it has consent or is done")
	}
	w.takeRestoreBack()
}

// askRestoreAgain puts the last spec.restore back, as a tool that applies manifests does.
func (w *world) askRestoreAgain() {
	w.editSpec("the last restore again", func(s *v1alpha1.EtcdClusterSpec) { s.Restore = w.restores.last })
}

// applyAgain deletes the EtcdCluster, whose data is retained, and creates it with the same spec.
func (w *world) applyAgain(how string) {
	spec := w.cluster().Spec
	if w.deleteCluster(how) {
		create(w, *spec.Replicas, false)
		w.editSpec("as it was", func(s *v1alpha1.EtcdClusterSpec) { *s = spec })
	}
}

// deleteRestoredCopy deletes the PVC of a restore that has not switched, as the status sometimes advises.
func (w *world) deleteRestoredCopy() {
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		if w.isRestoredCopy(pvc) {
			deleteNamed(w, "PersistentVolumeClaim", pvc.Name)
		}
	}
}

// workUntil lets the operator work until the condition holds, or for longer than an undisturbed restore takes. It
// reports whether it holds.
func (w *world) workUntil(reached func() bool) bool {
	for n := 0; n < 30 && !reached(); n++ {
		w.steps(1)
	}
	return reached()
}

// settleRestores ends all faults and waits for rest. The user gives up a revision that the archive does not have.
func (w *world) settleRestores() {
	w.restores.storeAway, w.interruptions = false, nil
	if spec := w.cluster().Spec.Restore; spec != nil && w.restores.wanted(spec) > newestRevision {
		w.takeRestoreBack()
	}
	settle(w)
	if !w.failed() {
		w.checkRestoresAtRest()
	}
}

// restoredCopyIsLost reports whether the volume that a restore writes to is gone, or its node.
func (w *world) restoredCopyIsLost() bool {
	return slices.ContainsFunc(view[*corev1.PersistentVolumeClaim](w.store), func(c *corev1.PersistentVolumeClaim) bool {
		return w.isRestoredCopy(c) && c.Spec.VolumeName != "" &&
			(!w.kube.usable(c.Spec.VolumeName) || w.kube.node(w.machineOf(c)) == nil)
	})
}
