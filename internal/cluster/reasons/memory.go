package reasons

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// OOMKilled is the kubelet's reason for a container that ran out of memory.
const OOMKilled = "OOMKilled"

// Memory is the memory of a container, in bytes. 0 means that it is not set.
type Memory struct{ Request, Limit int64 }

// MemoryOf returns the memory of a Pod's container. During a resize, the kubelet reports what is still in effect.
func MemoryOf(pod *corev1.Pod, container string) Memory {
	var r corev1.ResourceRequirements
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if c.Name == container {
			r = c.Resources
		}
	}
	for _, s := range pod.Status.ContainerStatuses {
		if s.Name == container && s.Resources != nil {
			r = *s.Resources
		}
	}
	return Memory{Request: r.Requests.Memory().Value(), Limit: r.Limits.Memory().Value()}
}

// OOMKill is the problem of a container that was killed at this memory limit, which is its subject. Without a limit, it
// was the node that ran out of memory.
func OOMKill(limit int64) Problem {
	if limit == 0 {
		return NodeOutOfMemory.Problem()
	}
	format := func(n int64) string { return resource.NewQuantity(n, resource.BinarySI).String() }
	return OutOfMemory.About(format(limit)).Do(RaiseMemoryLimit.With(format(2 * limit)))
}

// PastOOMKill is OOMKill for a container that runs again.
func PastOOMKill(limit int64) Problem {
	kill := OOMKill(limit)
	return RecentOOMKill.With(kill.Message).About(kill.Subject).Do(kill.Advice())
}
