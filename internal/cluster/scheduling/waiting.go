package scheduling

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	resourcehelper "k8s.io/component-helpers/resource"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/quorate/quorate/internal/cluster/resources/member"
)

// MayRunOn reports whether only room could keep a waiting Pod from the node, as far as the Pod and the node show.
func MayRunOn(waiting *corev1.Pod, node *corev1.Node) bool {
	if len(waiting.Spec.SchedulingGates) > 0 || waiting.DeletionTimestamp != nil || member.IsFinished(waiting) {
		return false
	}
	matches, _ := nodeaffinity.GetRequiredNodeAffinity(waiting).Match(node) // false after an error
	anyKey := func(string) bool { return true }
	return matches && !hasUntoleratedTaint(node, waiting.Spec.Tolerations, anyKey)
}

// Occupancy is a node, and the Pods that the operator sees on it.
type Occupancy struct {
	Node *corev1.Node
	Pods []corev1.Pod
	// Partial means that Pods of other namespaces may run there too.
	Partial bool
	// arriving are the waiting Pods so far that would move into the leaving Pod's raised memory request.
	arriving []corev1.Pod
}

// WouldTakeRoom reports whether a waiting Pod fits the node only without the leaving Pod, whose successor could not
// preempt it. A Pod that fits already, or not even then, waits for something else.
func (o *Occupancy) WouldTakeRoom(waiting *corev1.Pod, leaving types.UID) bool {
	running := slices.DeleteFunc(slices.Clone(o.Pods), func(p corev1.Pod) bool { return member.IsFinished(&p) })
	i := slices.IndexFunc(running, func(p corev1.Pod) bool { return p.UID == leaving })
	if i < 0 {
		return false
	}
	own := member.AdmittedPriority(&running[i])
	if own.Value > member.AdmittedPriority(waiting).Value && !own.NeverPreempts {
		return false
	}
	requests := resourcehelper.PodRequests(waiting, resourcehelper.PodResourcesOptions{})
	slots, limited := o.Node.Status.Allocatable[corev1.ResourcePods]
	lacksSlot := limited && int64(len(running)) >= slots.Value()
	lacksRoom := lacksSlot || !fits(requests, o.Node, running) || (o.Partial && waitsForRoom(waiting))
	old, others := &running[i], slices.Concat(running[:i], running[i+1:])
	return lacksRoom && fits(requests, o.Node, others) && !o.fitsNextToSuccessor(waiting, old, others)
}

// waitsForRoom reports whether the scheduler has found a node too full for the Pod (kube-scheduler,
// plugins/noderesources/fit.go).
func waitsForRoom(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		full := strings.Contains(c.Message, "Insufficient ") || strings.Contains(c.Message, "Too many pods")
		return c.Type == corev1.PodScheduled && full
	})
}
