package importer

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/network"
)

// Behind reports whether one of the endpoints leads to Pods of the StatefulSet.
func Behind(endpoints []string, services []corev1.Service, s *appsv1.StatefulSet) bool {
	for _, endpoint := range endpoints {
		for i := range services {
			pod, is := network.Addresses(endpoint, &services[i])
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
