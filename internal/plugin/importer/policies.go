package importer

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
)

// policies names the NetworkPolicies in the source's namespace that need a change. The trial checks all namespaces.
func (t *translation) policies() {
	for _, policy := range t.Policies {
		if t.selectsSource(&policy.Spec.PodSelector) {
			t.skip("NetworkPolicy %s: it must admit the new cluster's Pods and the operator during the takeover. To "+
				"restrict access to the new members, set networkPolicy.", policy.Name)
		}
	}
	pod := t.StatefulSet.Spec.Template
	source := []network.Target{network.TargetOf(pod.Labels, pod.Spec, intstr.FromInt32(t.config.listener().port))}
	namespace := labels.Set{corev1.LabelMetadataName: t.cluster.Namespace}
	for _, name := range network.EgressToSourceOnly(t.cluster, namespace, source, t.Policies) {
		t.warn("NetworkPolicy %s allows egress to the source, but not to the new members. Before the takeover, also "+
			"allow port %d of Pods with the label %s=%s.", name, metadata.ClientPort, metadata.LabelCluster, t.cluster.Name)
	}
}
