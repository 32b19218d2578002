package network

import (
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

// AnnotationHelmRelease names the Helm release that an object belongs to.
const AnnotationHelmRelease = "meta.helm.sh/release-name"

// chartWithHook matches the label helm.sh/chart of Bitnami's etcd chart from version 11 on. Before each upgrade, its
// hook connects to the Pod names and removes every member that is not named after one of its Pods.
var chartWithHook = regexp.MustCompile(`^etcd-(1[1-9]|[2-9][0-9])\.`)

// ManagerOf returns what may remove members through the Pod names below a Service. A suspicion can be cleared with an
// annotation, but a hook that is known to exist cannot.
func ManagerOf(c *v1alpha1.EtcdCluster, svc *corev1.Service, release HelmRelease) state.ExternalMemberManager {
	owner, chart := metav1.GetControllerOf(svc), svc.Labels["helm.sh/chart"]
	switch {
	case release.Hook != "":
		return state.ExternalMemberManager{Kind: state.ManagerHook, Name: release.Hook, Owner: release.Name}
	case IsAliasOf(c, svc), svc.Annotations[v1alpha1.AnnotationPodNames] == v1alpha1.PodNamesAllowed:
	case owner != nil:
		resource := strings.ToLower(owner.Kind)
		if group, _, grouped := strings.Cut(owner.APIVersion, "/"); grouped {
			resource += "." + group
		}
		return state.ExternalMemberManager{Kind: state.ManagerOperator, Name: owner.Name, Owner: resource}
	case release.Name == "" && chartWithHook.MatchString(chart):
		return state.ExternalMemberManager{Kind: state.ManagerChart, Name: chart}
	}
	return state.ExternalMemberManager{}
}
