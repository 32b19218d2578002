package sim

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// machineOf is the node on whose disk the volume is; empty when it has none.
func (w *world) machineOf(claim *corev1.PersistentVolumeClaim) string {
	if d := w.kube.disks[claim.Spec.VolumeName]; d != nil {
		return d.node
	}
	return ""
}

// endMember has the user make sure that a member does not run, before vouching for it: nobody hears of its node.
func (w *world) endMember(id string) {
	for _, claim := range view[*corev1.PersistentVolumeClaim](w.store) {
		node := w.machineOf(claim)
		if claim.Annotations[resources.AnnotationMemberID] == id && w.partitioned[node] && !w.kube.down[node] {
			w.kube.powerOff(node)
		}
	}
}

// checkConsent: a recovery begins only when no missing member can run any more, because its node is gone or out of
// service, or because the user vouches for it.
func (w *world) checkConsent(record *corev1.ConfigMap) {
	r, err := resources.ParseRecovery(clusterName, record)
	must(err) // the operator made it
	vouched := map[string]bool{}
	if consent := w.cluster().Spec.Recovery; consent != nil {
		for _, name := range consent.ConfirmMissing {
			vouched[name] = true
		}
	}
	for _, m := range r.Loss.Missing {
		if !vouched[m.Name] && !w.fenced(m) {
			w.fail("a recovery begins, although %s may still run on its node, and nobody vouches for it", m.Name)
		}
	}
}

func (w *world) fenced(m state.Missing) bool {
	for _, claim := range view[*corev1.PersistentVolumeClaim](w.store) {
		if memberOf(claim) == m.MemberID && w.machineOf(claim) != "" {
			node := w.kube.node(w.machineOf(claim))
			return node == nil || outOfService(node)
		}
	}
	return false
}

// checkAbsence: a cluster is not given up while a member is back that was missing, with its data. One that had been
// removed before is no member.
func (w *world) checkAbsence(r *state.Recovery) {
	for _, claim := range view[*corev1.PersistentVolumeClaim](w.store) {
		back := w.kube.usable(claim.Spec.VolumeName) && w.kube.node(w.machineOf(claim)) != nil &&
			claim.Annotations[resources.AnnotationRetired] == "" && readable(w.kube.disks[claim.Spec.VolumeName])
		for _, m := range r.Loss.Missing {
			if back && memberOf(claim) == m.MemberID {
				w.fail("another cluster takes the place of the lost one, although the volume of %s is back", m.Name)
			}
		}
	}
}
