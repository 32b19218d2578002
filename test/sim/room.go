package sim

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// room limits the number of members. Zero is no limit. A lower limit evicts nothing.
type room struct {
	// pods and volumes are the limits of a ResourceQuota, and scheduled is how many Pods the nodes can take.
	pods, volumes, scheduled int
}

// limitRoom applies the limits until the faults end.
func (w *world) limitRoom(r room) {
	w.log("there is room for %+v", r)
	w.admission.room = r
	w.obstacles.scheduler = func(pod *corev1.Pod) string {
		scheduled := w.countMemberPods(func(p *corev1.Pod) bool { return p.Spec.NodeName != "" })
		if limit := w.admission.room.scheduled; limit > 0 && scheduled >= limit && !isHelper(pod) {
			return "0/5 nodes are available: 5 Insufficient memory."
		}
		return ""
	}
}

func (w *world) countMemberPods(counts func(*corev1.Pod) bool) int {
	n := 0
	for _, pod := range view[*corev1.Pod](w.store) {
		if !isHelper(pod) && counts(pod) {
			n++
		}
	}
	return n
}

// admitToQuota refuses a member's Pod or a PVC for which the ResourceQuota has no room.
func (w *world) admitToQuota(obj client.Object) error {
	resource, used, limit := "", 0, 0
	switch o := obj.(type) {
	case *corev1.Pod:
		if !isHelper(o) {
			resource, used, limit = "pods", w.countMemberPods(func(*corev1.Pod) bool { return true }), w.admission.room.pods
		}
	case *corev1.PersistentVolumeClaim:
		resource, limit = "persistentvolumeclaims", w.admission.room.volumes
		used = len(view[*corev1.PersistentVolumeClaim](w.store))
	}
	if limit == 0 || used < limit {
		return nil
	}
	r := refOf(obj)
	return apierrors.NewForbidden(r.resource(), r.name, fmt.Errorf("exceeded quota: room, "+
		"requested: %[1]s=1, used: %[1]s=%[2]d, limited: %[1]s=%[3]d", resource, used, limit))
}

// checkRoomIsKept: where room is short, no new member is pending while the operator restarts a voter of a whole
// cluster. The new member could take its place.
func (w *world) checkRoomIsKept(restarted *corev1.Pod, t truth) {
	voters, _ := standing(t.members)
	pending := w.countMemberPods(func(p *corev1.Pod) bool { return p.Spec.NodeName == "" && p.DeletionTimestamp == nil })
	if w.admission.room.scheduled > 0 && voters == wantedVoters(w.cluster()) && len(t.members) > voters && pending > 0 {
		w.fail("%s is restarted while a new member waits for room", restarted.Name)
	}
}
