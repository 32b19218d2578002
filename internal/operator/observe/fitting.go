package observe

import (
	"slices"
	"strings"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

// limitsNodes reports whether the spec restricts the nodes on which members may run.
func limitsNodes(c *v1alpha1.EtcdCluster) bool {
	t := c.Spec.PodTemplate
	return t != nil && t.Spec != nil &&
		(len(t.Spec.NodeSelector) > 0 || t.Spec.Affinity != nil && t.Spec.Affinity.NodeAffinity != nil)
}

// tolerations returns the members' tolerations. Admission may add some, for a RuntimeClass or a namespace, so the
// tolerations of the existing Pods count as well.
func tolerations(c *state.Cluster) []corev1.Toleration {
	var list []corev1.Toleration
	if t := c.Object.Spec.PodTemplate; t != nil && t.Spec != nil {
		list = append(list, t.Spec.Tolerations...)
	}
	for _, p := range c.Pods() {
		list = append(list, p.Tolerations...)
	}
	return list
}

// repels reports whether the node has a taint that keeps members away. Taints of Kubernetes itself (not ready, under
// pressure, cordoned) do not count here: they come and go, and other fields cover them.
func repels(node *corev1.Node, tolerated []corev1.Toleration) bool {
	_, repelled := scheduling.FindMatchingUntoleratedTaint(logr.Discard(), node.Spec.Taints, tolerated,
		func(t *corev1.Taint) bool {
			return t.Effect != corev1.TaintEffectPreferNoSchedule && !strings.HasPrefix(t.Key, "node.kubernetes.io/")
		}, false)
	return repelled
}

// excluded reports whether the spec admits none of these hosts, by the scheduler's rules for NodeSelector and required
// node affinity. If the affinity cannot be parsed, it draws no conclusion.
func excluded(c *v1alpha1.EtcdCluster, nodes []corev1.Node, hosts []string) bool {
	if !limitsNodes(c) || len(hosts) == 0 {
		return false
	}
	t := c.Spec.PodTemplate.Spec
	required := nodeaffinity.NewRequiredNodeAffinity(t.NodeSelector, t.Affinity)
	for i := range nodes {
		if !slices.Contains(hosts, nodes[i].Name) {
			continue
		}
		if fits, err := required.Match(&nodes[i]); fits || err != nil {
			return false
		}
	}
	return true
}
