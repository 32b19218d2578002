package member

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// withUserVariables adds spec.podTemplate.spec.env to the operator's variables. The user's value replaces a default,
// but not a reserved variable or NO_PROXY.
func withUserVariables(own []corev1.EnvVar, c *v1alpha1.EtcdCluster) []corev1.EnvVar {
	for _, v := range PodTemplateSpec(c).Env {
		if whyReserved(v.Name) == "" && !strings.EqualFold(v.Name, "NO_PROXY") {
			own = append(slices.DeleteFunc(own, func(o corev1.EnvVar) bool { return o.Name == v.Name }), v)
		}
	}
	return own
}

// IsFlagVariable reports whether etcd would read the variable as a flag (etcd pkg/flags/flag.go, SetFlagsFromEnv).
// Invariant: no variable sets a flag that spec.etcd.extraArgs refuses.
func IsFlagVariable(name string) bool { return strings.HasPrefix(name, "ETCD_") }

const useExtraArgs = "etcd reads it as a flag: set the flag in spec.etcd.extraArgs instead"

// whyReserved says why members cannot get the variable from the spec; empty if they can.
func whyReserved(name string) string {
	switch {
	case IsFlagVariable(name):
		return useExtraArgs
	case strings.HasPrefix(name, "ETCDCTL_"), strings.HasPrefix(name, envInitialCluster):
		return "the operator sets it: remove it"
	default:
		return ""
	}
}

func (f *findings) memberVariables(env []corev1.EnvVar) {
	for _, v := range env {
		if why := whyReserved(v.Name); why != "" {
			f.addf(podField+"env["+v.Name+"]", "cannot be set, because %s", why)
		}
	}
}

// helperPods checks spec.helperPods. Some of those Pods run etcd too.
func (f *findings) helperPods(h v1alpha1.HelperPods) {
	if h.Resources != nil {
		f.resources("spec.helperPods.resources", *h.Resources)
	}
	for _, v := range h.Env {
		if IsFlagVariable(v.Name) {
			f.addf("spec.helperPods.env["+v.Name+"]", "cannot be set, because %s", useExtraArgs)
		}
	}
}
