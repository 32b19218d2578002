package owned

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// exclusive are the fields to which no one may add anything, because that would change who is reached or protected.
// Kubernetes adds no defaults to them.
var exclusive = map[string][][]string{
	"Service":             {{"spec", "selector"}, {"spec", "publishNotReadyAddresses"}},
	"EndpointSlice":       {{"endpoints"}, {"ports"}},
	"PodDisruptionBudget": {{"spec"}},
	"NetworkPolicy":       {{"spec"}},
	"Certificate":         {{"spec", "dnsNames"}, {"spec", "ipAddresses"}},
	"Deployment":          {{"spec", "paused"}, {"spec", "strategy"}},
}

// adjust applies the exceptions that single kinds need.
func adjust(merged, live client.Object) {
	switch live := live.(type) {
	case *corev1.Service:
		adjustService(&merged.(*corev1.Service).Spec, live.Spec)
	case *appsv1.Deployment:
		if ptr.Deref(live.Spec.Replicas, 1) == 0 { // a runbook stops the archiver like this, and the status says so
			merged.(*appsv1.Deployment).Spec.Replicas = live.Spec.Replicas
		}
	}
}

// adjustService follows the rules of the API server for updates (pkg/registry/core/service).
func adjustService(s *corev1.ServiceSpec, live corev1.ServiceSpec) {
	// When the type changes, it drops the other fields of a load balancer, but rejects this one.
	if s.Type != corev1.ServiceTypeLoadBalancer {
		s.LoadBalancerSourceRanges = nil
	}
	// It would keep the former policy instead of applying the default.
	if s.IPFamilyPolicy == nil && live.IPFamilyPolicy != nil {
		s.IPFamilyPolicy = new(corev1.IPFamilyPolicySingleStack)
	}
	// It completes the families, and keeps the first one.
	n := len(s.IPFamilies)
	if n <= len(live.IPFamilies) && slices.Equal(s.IPFamilies, live.IPFamilies[:n]) {
		s.IPFamilies = live.IPFamilies
	}
	if ptr.Deref(s.IPFamilyPolicy, "") == corev1.IPFamilyPolicySingleStack {
		s.IPFamilies, s.ClusterIPs = s.IPFamilies[:min(1, len(s.IPFamilies))], s.ClusterIPs[:min(1, len(s.ClusterIPs))]
	}
}
