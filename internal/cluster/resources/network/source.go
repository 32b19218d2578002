package network

import (
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Addresses reports whether the endpoint is the Service, or a Pod below it. pod is that Pod's name, if any.
func Addresses(endpoint string, svc *corev1.Service) (pod string, is bool) {
	parsed, err := url.Parse(endpoint)
	if err != nil {
		return "", false
	}
	host := strings.ToLower(strings.TrimSuffix(parsed.Hostname(), "."))
	names := func(host string) bool {
		full := svc.Name + "." + svc.Namespace
		return host == svc.Name || host == full || strings.HasPrefix(host+".", full+".svc.")
	}
	if names(host) || slices.Contains(svc.Spec.ClusterIPs, host) {
		return "", true
	}
	pod, rest, _ := strings.Cut(host, ".")
	return pod, isHeadless(svc) && names(rest)
}

// SourceTargets finds the Pods of a takeover's source: those behind its endpoints and the cluster's aliases.
func SourceTargets(c *state.Cluster, services []corev1.Service, pods []corev1.Pod) []Target {
	var targets []Target
	for _, svc := range services {
		addressed := func(endpoint string) bool { _, is := Addresses(endpoint, &svc); return is }
		if len(svc.Spec.Selector) == 0 || (!slices.Contains(certs.Aliases(c.Object), svc.Name) &&
			!slices.ContainsFunc(c.Takeover().Restore.Adopt.Endpoints, addressed)) {
			continue
		}
		port, names := intstr.FromInt32(metadata.ClientPort), clientPorts(c, &svc)
		for _, p := range slices.Backward(svc.Spec.Ports) {
			if slices.Contains(names, p.Name) {
				port = p.TargetPort
			}
		}
		for _, pod := range pods {
			if labels.SelectorFromSet(svc.Spec.Selector).Matches(labels.Set(pod.Labels)) {
				targets = append(targets, TargetOf(pod.Labels, pod.Spec, port))
			}
		}
	}
	return targets
}
