package owned

import (
	"slices"
	"strings"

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

func isExclusive(obj client.Object, path string) bool {
	return slices.ContainsFunc(exclusive[KindOf(obj)], func(field []string) bool {
		return strings.HasPrefix(path, strings.Join(field, "."))
	})
}

// restartsPod reports whether a change of the field stops a running Pod.
func restartsPod(obj client.Object, path string) bool {
	return KindOf(obj) == "Deployment" && (path == "spec.replicas" || strings.HasPrefix(path, "spec.template"))
}

// releasesAddress reports whether the wanted value deletes a load balancer or a node port.
func releasesAddress(obj client.Object, path string, wants any) bool {
	s, is := obj.(*corev1.Service)
	if !is || path != "spec.type" || wants == string(corev1.ServiceTypeLoadBalancer) {
		return false
	}
	return s.Spec.Type == corev1.ServiceTypeLoadBalancer || s.Spec.Type == corev1.ServiceTypeNodePort
}

// adjust applies the exceptions that single kinds need.
func adjust(merged, live, desired client.Object) {
	switch live := live.(type) {
	case *corev1.Service:
		adjustService(&merged.(*corev1.Service).Spec, live.Spec)
		adjustPorts(&merged.(*corev1.Service).Spec, desired.(*corev1.Service).Spec.Ports)
	case *appsv1.Deployment:
		if ptr.Deref(live.Spec.Replicas, 1) == 0 { // a runbook stops the archiver like this, and the status says so
			merged.(*appsv1.Deployment).Spec.Replicas = live.Spec.Replicas
		}
	}
}

// adjustService follows the rules of the API server for updates (pkg/registry/core/service).
func adjustService(s *corev1.ServiceSpec, live corev1.ServiceSpec) {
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

// adjustPorts removes what the API server would reject next to the desired ports, such as one of them that was renamed.
func adjustPorts(s *corev1.ServiceSpec, desired []corev1.ServicePort) {
	s.Ports = slices.DeleteFunc(s.Ports, func(p corev1.ServicePort) bool {
		return slices.ContainsFunc(desired, func(d corev1.ServicePort) bool {
			return p.Name != d.Name && (p.Name == "" || (p.Port == d.Port && p.Protocol == d.Protocol))
		})
	})
}

// fitType returns a Service without the fields that its type forbids, and any other object as it is. The type must be
// final: a load balancer that is conceded keeps its source ranges and node ports.
func fitType(obj client.Object) client.Object {
	s, is := obj.(*corev1.Service)
	if !is {
		return obj
	}
	s = s.DeepCopy()
	// When the type changes, the API server drops the other fields of a load balancer, but rejects this one.
	if s.Spec.Type != corev1.ServiceTypeLoadBalancer {
		s.Spec.LoadBalancerSourceRanges = nil
	}
	if s.Spec.Type == corev1.ServiceTypeClusterIP {
		for i := range s.Spec.Ports {
			s.Spec.Ports[i].NodePort = 0
		}
	}
	return s
}
