package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// checkPreemption: no member or placeholder preempts a voter for lack of room that the operator could see.
func (k *kube) checkPreemption(pod, victim *corev1.Pod) {
	if victim.Labels[metadata.LabelRole] != metadata.RoleVoter {
		return
	}
	k.world.seen.faults[voterPreempted]++
	if !k.pool.mayPreempt[pod.Name] {
		k.world.fail("Pod %s had no room when it was created, and preempts the voter %s", pod.Name, victim.Name)
	}
}

const voterPreempted = "a voter is preempted"

// noteVisibleRoom excuses a new Pod in the cases that the guarantee leaves open: a node had room for it, but for Pods
// that the operator cannot see, or it is a member and got its priority from a global default.
func (k *kube) noteVisibleRoom(obj client.Object) {
	pod, isPod := obj.(*corev1.Pod)
	if !isPod {
		return
	}
	visible := k.pool
	defer func() { k.pool.full, k.pool.filled = visible.full, visible.filled }()
	k.pool.full, k.pool.filled = false, ""
	hasRoom := slices.ContainsFunc(view[*corev1.Node](k.world.store), func(node *corev1.Node) bool {
		return isReadyNode(node) && !node.Spec.Unschedulable && k.admits(pod, node)
	})
	class := k.world.admission.defaultClass
	if k.pool.mayPreempt == nil {
		k.pool.mayPreempt = map[string]bool{}
	}
	k.pool.mayPreempt[pod.Name] = hasRoom || (class != "" && pod.Spec.PriorityClassName == class && !isPlaceholder(pod))
}

func isReadyNode(node *corev1.Node) bool {
	return slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	})
}
