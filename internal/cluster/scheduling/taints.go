package scheduling

import (
	"strings"

	"github.com/go-logr/logr" //nolint:depguard // Kubernetes' helper takes a logger, and gets one that discards
	corev1 "k8s.io/api/core/v1"
	helpers "k8s.io/component-helpers/scheduling/corev1"
)

// Repels reports whether the node has a taint that keeps members away. Taints of Kubernetes itself (not ready, under
// pressure, cordoned) do not count here: they come and go, and other fields of state.Node cover them.
func Repels(node *corev1.Node, tolerated []corev1.Toleration) bool {
	_, repelled := helpers.FindMatchingUntoleratedTaint(logr.Discard(), node.Spec.Taints, tolerated,
		func(t *corev1.Taint) bool {
			return t.Effect != corev1.TaintEffectPreferNoSchedule && !strings.HasPrefix(t.Key, "node.kubernetes.io/")
		}, false)
	return repelled
}
