package metadata

import (
	"cmp"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// HelmRelease is the annotation in which Helm names the release of an object.
const HelmRelease = "meta.helm.sh/release-name"

// Manager is the tool that manages someone else's object. It is zero if the object shows none.
type Manager struct {
	// Name is a phrase such as "Helm release shop".
	Name string
	// Reconciles reports whether the tool reverts changes by itself, and not only when someone runs it.
	Reconciles bool
}

// ManagerOf returns the tool that manages the object.
func ManagerOf(obj metav1.Object) Manager {
	mark := func(key string) string { return cmp.Or(obj.GetAnnotations()[key], obj.GetLabels()[key]) }
	if owner := metav1.GetControllerOf(obj); owner != nil {
		return Manager{"the controller of " + owner.Kind + " " + owner.Name, true}
	}
	for _, tool := range []struct{ key, name string }{
		{"argocd.argoproj.io/tracking-id", "Argo CD application"}, {"argocd.argoproj.io/instance", "Argo CD application"},
		{"helm.toolkit.fluxcd.io/name", "Flux HelmRelease"}, {"kustomize.toolkit.fluxcd.io/name", "Flux Kustomization"},
		{HelmRelease, "Helm release"},
	} {
		// A tracking ID is APPLICATION:GROUP/KIND:NAMESPACE/NAME.
		if name, _, _ := strings.Cut(mark(tool.key), ":"); name != "" {
			return Manager{tool.name + " " + name, tool.key != HelmRelease}
		}
	}
	return Manager{}
}

// WorkloadOf returns the built-in workload to scale to 0 to stop the Pod for good, such as "deployment/etcd", or "" if
// there is none. A Deployment would revert the scaling of its ReplicaSet, whose name is the Deployment's plus a hash.
func WorkloadOf(pod *corev1.Pod) string {
	owner := metav1.GetControllerOf(pod)
	if owner == nil || owner.APIVersion != appsv1.SchemeGroupVersion.String() {
		return ""
	}
	deployment, hashed := strings.CutSuffix(owner.Name, "-"+pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey])
	switch {
	case owner.Kind == "ReplicaSet" && hashed:
		return "deployment/" + deployment
	case owner.Kind == "ReplicaSet", owner.Kind == "StatefulSet":
		return strings.ToLower(owner.Kind) + "/" + owner.Name
	default:
		return ""
	}
}
