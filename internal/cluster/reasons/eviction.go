package reasons

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// The kubelet's texts are in pkg/kubelet/eviction/helpers.go.

// maxEviction limits what is quoted of the kubelet's message, in bytes.
const maxEviction = 120

// WhyEvicted returns the kubelet's reason for evicting the Pod; empty if it has not. A Pod that a node under pressure
// refuses has the same status, but never ran.
func WhyEvicted(pod *corev1.Pod) string { return ParseEviction(pod.Status.Reason, pod.Status.Message) }

// ParseEviction is WhyEvicted for the reason and message of a status or an event.
func ParseEviction(reason, message string) string {
	if reason != Evicted.Reason || strings.Contains(message, "The node had condition") {
		return ""
	}
	why, _, _ := strings.Cut(oneLine(message), ". ") // the rest are readings
	if why == "" {
		return "no reason was given"
	}
	return Shorten(why, maxEviction)
}

// OfEviction classifies the result of WhyEvicted.
func OfEviction(why string) Problem {
	switch {
	case strings.Contains(why, "EmptyDir volume"):
		return SizeLimitExceeded.With(why)
	case strings.Contains(why, "total limit of containers"), strings.Contains(why, "ephemeral storage limit"):
		return StorageLimitExceeded.With(why)
	default:
		return Evicted.With(why)
	}
}
