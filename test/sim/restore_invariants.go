package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
)

// latch returns the latch in the API server, or an empty one.
func (w *world) latch() state.Latch {
	cm, exists := get[*corev1.ConfigMap](w.store, namespace, metadata.LatchName(clusterName))
	if !exists {
		return state.Latch{}
	}
	latch, err := records.ParseLatch(cm)
	must(err) // the operator wrote it
	return latch
}

// restoring is the record of the restore that has begun and has not switched; nil when there is none.
func (w *world) restoring() *state.Reseed {
	for _, r := range w.recoveries() {
		if r.Restore != nil && r.From == w.latch().Token {
			return r
		}
	}
	return nil
}

// pvcsWith returns the PVCs of the cluster with this token.
func (w *world) pvcsWith(token string) []*corev1.PersistentVolumeClaim {
	return slices.DeleteFunc(view[*corev1.PersistentVolumeClaim](w.store), func(c *corev1.PersistentVolumeClaim) bool {
		v, err := member.ParseVolume(clusterName, c)
		return err != nil || v.Token != token
	})
}

// permitted reports whether the restore names the cluster that it would replace and says what happens to its locks, or
// no client can have written to it.
func (w *world) permitted(spec *v1alpha1.RestoreSpec) bool {
	return w.formed == 0 || (ptr.Deref(spec.Replaces, "") == metadata.FormatID(w.formed) && spec.LeasedKeys != nil)
}

func (w *world) carriedOut(spec *v1alpha1.RestoreSpec) bool {
	return slices.ContainsFunc(w.restores.done, func(done *v1alpha1.RestoreSpec) bool {
		done = done.DeepCopy()
		done.LeasedKeys = spec.LeasedKeys // changing only this asks for no second restore
		return equal(done, spec)
	})
}

// dataRestored reports whether the state that was asked for is on a volume that stays.
func (w *world) dataRestored(r *state.Reseed) bool {
	return slices.ContainsFunc(w.pvcsWith(r.To), func(pvc *corev1.PersistentVolumeClaim) bool {
		return w.stays(pvc) && w.kube.usable(pvc.Spec.VolumeName) && slices.Equal(
			w.etcd.AcknowledgedWrites(w.kube.disks[pvc.Spec.VolumeName].dir.ClusterID()),
			archived(w.restores.wanted(&r.Restore.Asked)))
	})
}

// checkGivingWay: a restore stops or replaces a cluster only while the spec asks for it, with consent, and once the
// data is restored.
func (w *world) checkGivingWay(r *state.Reseed, what string) {
	spec := w.cluster().Spec.Restore.DeepCopy()
	if spec != nil && spec.LeasedKeys == nil && !r.Restore.Asked.DropsLeasedKeys() {
		spec.LeasedKeys = r.Restore.Asked.LeasedKeys // only the beginning of a restore needs the choice
	}
	switch asked := &r.Restore.Asked; {
	case !equal(spec, asked):
		w.fail("%s for a restore that was withdrawn", what)
	case !w.permitted(asked):
		w.fail("%s for a restore without consent", what)
	case asked.Replaces != nil && *asked.Replaces != metadata.FormatID(r.Restore.ClusterID):
		w.fail("%s for a restore that names another cluster", what)
	case w.restores.wanted(asked) == 0 && !asked.StartsIfEmpty():
		w.fail("%s to an empty cluster, although spec.restore says to wait for a backup", what)
	case !w.dataRestored(r):
		w.fail("%s, although the restored data is on no volume that stays", what)
	}
}

// checkSwitch checks a write of the latch that would switch to a restored cluster.
func (w *world) checkSwitch(cm *corev1.ConfigMap) {
	next, err := records.ParseLatch(cm)
	if r := w.restoring(); err == nil && r != nil && r.Kind() != state.KindTakeover && r.To == next.Token {
		w.checkGivingWay(r, "the latch is switched")
	}
}

// noteRestored follows the switch to a restored cluster. A restore acts once, and only with consent.
func (w *world) noteRestored(latch state.Latch) {
	for _, r := range w.recoveries() {
		if r.Restore == nil || r.To != latch.Token || latch.ClusterID == w.formed {
			continue
		}
		asked, how := &r.Restore.Asked, restoredOver
		if !w.permitted(asked) || w.carriedOut(asked) {
			w.fail("cluster %x is replaced without consent, or by a restore that has acted before", w.formed)
		}
		if w.formed == 0 {
			how = restoredNew
		}
		w.log("%s: %x", how, latch.ClusterID)
		w.seen.faults[how]++
		for _, pvc := range w.pvcsWith(r.From) {
			if w.stays(pvc) && pvc.Annotations[metadata.AnnotationRetired] == "" {
				w.restores.kept[pvc.UID], w.restores.replaced[memberOf(pvc)] = pvc.Name, true
			}
		}
		w.restores.done, w.formed = append(w.restores.done, asked), latch.ClusterID
		delete(w.discarded, latch.ClusterID)
	}
}

// checkRestoreTarget: a restore never writes over the data of a cluster that has run.
func (w *world) checkRestoreTarget(pod *corev1.Pod, into *disk) {
	if into.dir.InUse() || slices.Contains(w.etcd.Clusters(), into.dir.ClusterID()) {
		w.fail("Pod %s restores onto the volume of member %x", pod.Name, into.dir.MemberID())
	}
}

// checkRestoreKeepsMinor: a release that was only a guess restores no backup of another minor version.
func (w *world) checkRestoreKeepsMinor(pod *corev1.Pod) {
	if release := option(pod, "--etcd-version="); w.restores.keepsMinor && releases.Minor(release) != w.restores.minor {
		w.fail("Pod %s restores a backup of etcd %s with etcd %s", pod.Name, w.restores.minor, release)
	}
}

// isRestoredCopy reports whether the PVC was created for a restore that has not switched.
func (w *world) isRestoredCopy(pvc *corev1.PersistentVolumeClaim) bool {
	r := w.restoring()
	return r != nil && slices.ContainsFunc(w.pvcsWith(r.To),
		func(c *corev1.PersistentVolumeClaim) bool { return c.UID == pvc.UID })
}

// copyRecorded reports whether the operator has recorded that the data is restored. The members stop next.
func (w *world) copyRecorded() bool {
	return slices.ContainsFunc(view[*corev1.PersistentVolumeClaim](w.store), func(c *corev1.PersistentVolumeClaim) bool {
		return w.isRestoredCopy(c) && w.stays(c) && c.Annotations[metadata.AnnotationStarted] != ""
	})
}

// checkOutageIsNotHidden: Available blames a restore only after one has had its data.
func (w *world) checkOutageIsNotHidden() {
	w.restores.hadData = w.restores.hadData || w.copyRecorded()
	if w.conditionReason(v1alpha1.ConditionAvailable) == v1alpha1.ReasonRestoring && !w.restores.hadData {
		w.fail("the status says that a restore has stopped the members, although it has no data yet")
	}
}

// conditionReason returns the reason of one of the cluster's conditions, or "" if there is none.
func (w *world) conditionReason(condition string) string {
	if c := w.cluster(); c != nil {
		if found := meta.FindStatusCondition(c.Status.Conditions, condition); found != nil {
			return found.Reason
		}
	}
	return ""
}

// checkRestores: a cluster that is created with a restore never starts empty. A replaced cluster keeps its volumes, and
// never runs next to the restored one.
func (w *world) checkRestores() {
	if w.restores.last == nil {
		return
	}
	w.checkOutageIsNotHidden()
	old, present := uint64(0), false
	for uid := range w.kube.containers {
		switch s, _ := w.etcd.State(string(uid)); {
		case !s.Running:
		case w.restores.fromBirth && len(w.restores.done) == 0:
			w.fail("a member starts empty, although the cluster was created with a restore")
		case w.restores.replaced[s.MemberID]:
			old = max(old, s.MemberID)
		case s.ClusterID == w.formed:
			present = true
		}
	}
	if old != 0 && present {
		w.fail("member %x of the replaced cluster runs next to the restored one", old)
	}
	for uid, name := range w.restores.kept {
		pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, namespace, name)
		if !exists || pvc.UID != uid || !w.stays(pvc) {
			w.fail("a volume of a replaced cluster is deleted")
		}
	}
}

// checkRestoresAtRest: a restore with consent is done, and restores leave only finished records and retired volumes.
func (w *world) checkRestoresAtRest() {
	if spec := w.cluster().Spec.Restore; spec != nil && w.permitted(spec) && !w.carriedOut(spec) {
		w.fail("the cluster is at rest, although a restore with consent is not done")
	}
	for _, r := range w.recoveries() {
		if !r.Finished {
			w.fail("the cluster is at rest, although ConfigMap %s is not finished", r.Object)
		}
	}
	for _, pod := range view[*corev1.Pod](w.store) {
		if isRestorer(pod) || isHolder(pod) {
			w.fail("the cluster is at rest, but Pod %s is left", pod.Name)
		}
	}
	t := w.truth()
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		if pvc.Annotations[metadata.AnnotationRetired] == "" && !t.lists(memberOf(pvc)) {
			w.fail("the cluster is at rest, but volume %s is neither a member's nor retired", pvc.Name)
		}
	}
}
