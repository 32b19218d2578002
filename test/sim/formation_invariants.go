package sim

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
)

// bootstrapped is the content of a latch when it was last seen.
type bootstrapped struct {
	generation int64
	cluster    uint64
	formed     bool
}

// checkOneBootstrap: the same latch object always describes the same bootstrap. Another bootstrap needs a later
// generation, which is impossible once the latch says formed.
func (w *world) checkOneBootstrap(uid types.UID, latch state.Latch) {
	before, known := w.latches[uid]
	w.latches[uid] = bootstrapped{latch.Generation, latch.ClusterID, latch.Formed}
	if known && !before.formed && latch.ClusterID != before.cluster && latch.Generation <= before.generation {
		w.fail("the latch names cluster %x, but earlier named %x, which was bootstrapped first", latch.ClusterID,
			before.cluster)
	}
}

// checkLatchUpdate checks what is about to be written over the latch.
func (w *world) checkLatchUpdate(cm *corev1.ConfigMap) {
	live, exists := get[*corev1.ConfigMap](w.store, cm.Namespace, cm.Name)
	if !exists || cm.ResourceVersion != "" && live.ResourceVersion != cm.ResourceVersion {
		return // it is refused
	}
	before, err := records.ParseLatch(live)
	if err != nil || w.discarded[before.ClusterID] {
		return
	}
	after, err := records.ParseLatch(cm)
	if err != nil {
		w.fail("the latch is overwritten with one that cannot be read: %v", err)
		return
	}
	w.checkMove(live, cm)
	w.checkOneBootstrap(live.UID, before)
	w.checkOneBootstrap(live.UID, after)
	if after.Generation > before.Generation && !before.Formed && len(w.etcd.AcknowledgedWrites(before.ClusterID)) > 0 {
		w.fail("the bootstrap begins again, although cluster %x has acknowledged a write", before.ClusterID)
	}
	if after.Formed && !before.Formed {
		w.checkFormation(after)
	}
}

// checkFormation: the latch says formed, which exposes the cluster to clients, only once a majority of the members can
// no longer start empty.
func (w *world) checkFormation(after state.Latch) {
	sealed := 0
	members := records.LatchMembers(w.cluster(), after)
	for _, in := range members {
		if !w.mayStartEmpty(metadata.FormatID(in.MemberID)) {
			sealed++
		}
	}
	if 2*sealed <= len(members) {
		w.fail("the latch says formed, although only %d of %d members cannot start empty", sealed, len(members))
	}
}

// mayStartEmpty reports whether the member's Pod would bootstrap on an empty volume, or would be created so.
func (w *world) mayStartEmpty(id string) bool {
	for _, pod := range view[*corev1.Pod](w.store) {
		if isOf(pod, id) {
			return pod.Annotations[metadata.AnnotationInitialClusterState] != "existing"
		}
	}
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		if isOf(pvc, id) {
			return pvc.Annotations[metadata.AnnotationStarted] == ""
		}
	}
	return false // the latch records that it was launched
}

func isOf(obj client.Object, id string) bool {
	return obj.GetAnnotations()[metadata.AnnotationMemberID] == id
}
