package importer

import (
	"net/url"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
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
	return pod, headless(svc) && names(rest)
}

// Behind reports whether one of the endpoints leads to Pods of the StatefulSet.
func Behind(endpoints []string, services []corev1.Service, s *appsv1.StatefulSet) bool {
	for _, endpoint := range endpoints {
		for i := range services {
			pod, is := Addresses(endpoint, &services[i])
			if is && Selects(&services[i], s) && (pod == "" || slices.Contains(podNames(s), pod)) {
				return true
			}
		}
	}
	return false
}

// Runs reports whether the StatefulSet runs the source: the endpoints lead to it, or it has a Pod that is named after
// one of the source's members.
func (s Source) Runs(endpoints, members []string) bool {
	return etcdSigns(container(s.StatefulSet)) > 0 && (Behind(endpoints, s.Services, s.StatefulSet) ||
		slices.ContainsFunc(podNames(s.StatefulSet), func(pod string) bool { return slices.Contains(members, pod) }))
}
