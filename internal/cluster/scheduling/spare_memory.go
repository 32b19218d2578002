package scheduling

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/quorate/quorate/internal/cluster/resources/member"
)

// HasSpareMemory reports whether a tenth of the node's memory stays free after the Pod's resize. That leaves room for a
// member that is about to return to the node.
func HasSpareMemory(resized *corev1.Pod, node *corev1.Node, onNode []corev1.Pod) bool {
	others := slices.DeleteFunc(slices.Clone(onNode), func(p corev1.Pod) bool {
		return p.UID == resized.UID || member.IsFinished(&p)
	})
	requests := resourcehelper.PodRequests(resized, resourcehelper.PodResourcesOptions{})
	needed := requests.Memory().Value() + node.Status.Allocatable.Memory().Value()/10
	return fits(corev1.ResourceList{corev1.ResourceMemory: *resource.NewQuantity(needed, resource.BinarySI)}, node, others)
}

// AwaitsMemory reports whether the node has yet to grant a raised request to a member of any cluster.
func AwaitsMemory(onNode []corev1.Pod) bool {
	return slices.ContainsFunc(onNode, func(p corev1.Pod) bool {
		return p.DeletionTimestamp == nil && !member.IsFinished(&p) && member.MemoryRequestOf(&p).IsPending()
	})
}

// fitsNextToSuccessor reports whether the waiting Pod needs only memory that the leaving Pod's successor does not ask
// for, because it starts with the default request. All such Pods must fit together.
func (o *Occupancy) fitsNextToSuccessor(waiting, leaving *corev1.Pod, others []corev1.Pod) bool {
	if o.Partial || member.MemoryRequestOf(leaving).Raised == 0 {
		return false
	}
	successor := member.WithMemoryRequest(leaving, member.DefaultMemory)
	successor.Status = corev1.PodStatus{}
	others = slices.Concat(others, o.arriving, []corev1.Pod{*successor})
	o.arriving = append(o.arriving, *waiting)
	slots, limited := o.Node.Status.Allocatable[corev1.ResourcePods]
	hasSlot := !limited || int64(len(others)) < slots.Value()
	return hasSlot && fits(resourcehelper.PodRequests(waiting, resourcehelper.PodResourcesOptions{}), o.Node, others)
}
