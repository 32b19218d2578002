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

// checkResize: no resize is sent for which the kubelet or the scheduler could evict a voter.
func (k *kube) checkResize(pod *corev1.Pod) {
	cpu := func(p *corev1.Pod) int64 { return p.Spec.Containers[0].Resources.Requests.Cpu().MilliValue() }
	old, exists := get[*corev1.Pod](k.world.store, pod.Namespace, pod.Name)
	node := k.node(pod.Spec.NodeName)
	if !exists || node == nil || cpu(pod) <= cpu(old) || neverPreempts(pod) {
		return
	}
	capacity, used, victim := node.Status.Allocatable.Cpu().MilliValue(), cpu(pod), ""
	for _, other := range k.podsOf(node.Name) {
		if other.UID == pod.UID || other.DeletionTimestamp != nil {
			continue
		}
		used += cpu(other)
		if other.Labels[metadata.LabelRole] == metadata.RoleVoter && priorityOf(other) < priorityOf(pod) {
			victim = other.Name
		}
	}
	if victim != "" && used > capacity && cpu(pod) <= capacity {
		k.world.fail("the resize of %s does not fit its node, and evicts the voter %s", pod.Name, victim)
	}
}
