package sim

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
)

// machineOf is the node on whose disk the volume is; empty when it has none.
func (w *world) machineOf(pvc *corev1.PersistentVolumeClaim) string {
	if d := w.kube.disks[pvc.Spec.VolumeName]; d != nil {
		return d.node
	}
	return ""
}

// endMember has the user make sure that a member on an unreachable node is stopped, before confirming it as missing.
func (w *world) endMember(id string) {
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		node := w.machineOf(pvc)
		if pvc.Annotations[metadata.AnnotationMemberID] == id && w.partitioned[node] && !w.kube.down[node] {
			w.kube.powerOff(node)
		}
	}
}

// endForceDeleted has the user stop the members whose Pods were force-deleted, as the manual asks before a restore in
// place. Kubernetes has no trace of them, so the operator cannot wait for them.
func (w *world) endForceDeleted() {
	for _, uid := range slices.Sorted(maps.Keys(w.kube.containers)) {
		if !slices.ContainsFunc(view[*corev1.Pod](w.store), func(pod *corev1.Pod) bool { return pod.UID == uid }) {
			w.etcd.Stop(string(uid))
		}
	}
}

// checkConsent: a recovery begins only when no missing member can run again, because its node is gone or out of
// service, or because the user confirms it.
func (w *world) checkConsent(record *corev1.ConfigMap) {
	r, err := records.ParseReseed(clusterName, record)
	must(err) // the operator wrote it
	vouched := map[string]bool{}
	if consent := w.cluster().Spec.Recovery; consent != nil {
		for _, name := range consent.ConfirmMissing {
			vouched[name] = true
		}
	}
	for _, m := range r.Loss.Missing {
		if !vouched[m.Name] && !w.fenced(m) {
			w.fail("a recovery begins, although %s may still run on its node and is not confirmed as missing", m.Name)
		}
	}
}

func (w *world) fenced(m state.MissingVoter) bool {
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		if memberOf(pvc) == m.MemberID && w.machineOf(pvc) != "" {
			node := w.kube.node(w.machineOf(pvc))
			return node == nil || outOfService(node)
		}
	}
	return false
}

// checkAbsence: a cluster is not replaced once a missing member is back with its data. A member that was removed
// earlier does not count.
func (w *world) checkAbsence(r *state.Reseed) {
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		back := w.kube.usable(pvc.Spec.VolumeName) && w.kube.node(w.machineOf(pvc)) != nil &&
			pvc.Annotations[metadata.AnnotationRetired] == "" && readable(w.kube.disks[pvc.Spec.VolumeName])
		for _, m := range r.Loss.Missing {
			if back && memberOf(pvc) == m.MemberID {
				w.fail("the lost cluster is replaced, although the volume of %s is back", m.Name)
			}
		}
	}
}
