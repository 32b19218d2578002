package sim

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/etcdmodel"
)

// hibernate has the user hibernate or wake the cluster.
func (w *world) hibernate(asleep bool) {
	c := w.cluster()
	if c == nil || ptr.Deref(c.Spec.Hibernated, false) == asleep {
		return
	}
	w.log("the user hibernates the cluster: %t", asleep)
	c.Spec.Hibernated = new(asleep)
	must(w.store.update(c, false))
}

// hibernated reports whether the user wants all members stopped.
func (w *world) hibernated() bool {
	c := w.cluster()
	return c != nil && ptr.Deref(c.Spec.Hibernated, false)
}

// checkSleep: a running member is stopped for hibernation only if its volume is not being deleted and records that it
// ran, and no membership change is in flight.
func (w *world) checkSleep(pod *corev1.Pod) {
	pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, pod.Namespace, pvcOf(pod))
	switch {
	case !exists || pvc.DeletionTimestamp != nil:
		w.fail("Pod %s is stopped to hibernate, although its PVC is being deleted", pod.Name)
	case pvc.Annotations[metadata.AnnotationStarted] == "":
		w.fail("Pod %s is stopped to hibernate, although nothing records that it ran", pod.Name)
	}
	for _, m := range w.truth().members {
		if !m.Voter {
			w.fail("Pod %s is stopped to hibernate, while learner %x is in flight", pod.Name, m.ID)
		}
	}
}

// checkKept: no voter is removed while the cluster is set to hibernate.
func (w *world) checkKept(call etcdmodel.Call) {
	if !w.hibernated() || call.Method != etcdmodel.MethodRemove {
		return
	}
	for _, m := range w.truth().members {
		if m.ID == call.ID && m.Voter {
			w.fail("voter %x is removed, although the cluster is to hibernate", call.ID)
		}
	}
}
