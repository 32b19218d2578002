package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func isHolder(pod *corev1.Pod) bool {
	return pod.Labels[metadata.ComponentLabel] == metadata.ComponentHolder
}

func isPlaceholder(pod *corev1.Pod) bool {
	return pod.Labels[metadata.ComponentLabel] == metadata.ComponentPlaceholder
}

// runHolder is what a kubelet does with a Pod that holds a volume or a node. One that locks is ready once the copy
// is complete.
func (k *kube) runHolder(pod *corev1.Pod) {
	if pod.DeletionTimestamp != nil {
		k.world.store.drop(refOf(pod))
		return
	}
	before, ready := pod.Status.DeepCopy(), corev1.ConditionFalse
	pod.Status.Phase, pod.Status.ContainerStatuses = corev1.PodRunning, nil
	if option(pod, "--lock=") == "" || k.hasLock(pod) {
		ready = corev1.ConditionTrue
	}
	if setReady(pod, ready, k.world.now); !equal(*before, pod.Status) {
		k.world.store.put(pod)
	}
}

func (k *kube) hasLock(holder *corev1.Pod) bool {
	d, m := k.diskOf(holder), k.world.takeover
	return holder.Status.Phase == corev1.PodRunning && option(holder, "--lock=") != "" && d != nil && m != nil &&
		m.restored[d.dir] != nil
}

// lockedOut reports whether the member's etcd would wait for the lock on its database.
func (k *kube) lockedOut(pod *corev1.Pod) bool {
	return k.world.takeover != nil && slices.ContainsFunc(view[*corev1.Pod](k.world.store), func(h *corev1.Pod) bool {
		return isHolder(h) && pvcOf(h) == pvcOf(pod) && h.Spec.NodeName == pod.Spec.NodeName && k.hasLock(h)
	})
}

// behindLock reports whether the operator may go on although the source serves: no member of it accepts connections,
// the operator will see each of their streams end, and it has seen the holder lock the database.
func (w *world) behindLock(op *operator, s *source) bool {
	holder, _ := op.cache.view[ref{"Pod", namespace, clusterName + "-" + metadata.ComponentHolder}].(*corev1.Pod)
	return holder != nil && option(holder, "--lock=") != "" && podReady(holder) &&
		!slices.ContainsFunc(s.members, func(m *sourceMember) bool {
			watch := op.sources.watches[watchKey{m.url, s.id}]
			return m.runs || m.streams && (watch == nil || !watch.connection.alive())
		})
}

// checkRelease: the lock that the first member waits for is released only when no old member serves.
func (w *world) checkRelease(op *operator) {
	m := w.takeover
	switch c := w.copyOf(w.latch().Token); {
	case m.launched || c == nil || len(w.podsOfMembers()) == 0:
	case c.source.serving() != nil:
		w.fail("the lock is released while %s still serves", c.source.serving().name)
	case !m.abandoned && op.sources.highest[c.source] > c.Revision:
		w.fail("the lock is released, although the source has shown writes that the copy lacks")
	default:
		m.returned, m.relyOnLock = false, false
	}
}
