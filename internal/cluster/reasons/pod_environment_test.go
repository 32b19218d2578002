package reasons

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestOfPod_SecretIsNotText(t *testing.T) {
	const notText = "grpc: error while marshaling: string field contains invalid UTF-8"
	keys := corev1.LocalObjectReference{Name: "keys"}
	whole := []corev1.EnvFromSource{{SecretRef: &corev1.SecretEnvSource{LocalObjectReference: keys}}}
	one := []corev1.EnvVar{{ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{LocalObjectReference: keys}}}}
	for name, tt := range map[string]struct {
		container corev1.Container
		message   string
		named     bool
	}{
		"a whole Secret":             {corev1.Container{Name: etcdContainer, EnvFrom: whole}, notText, true},
		"one key":                    {corev1.Container{Name: etcdContainer, Env: one}, notText, true},
		"both":                       {corev1.Container{Name: etcdContainer, EnvFrom: whole, Env: one}, notText, true},
		"another container's Secret": {corev1.Container{Name: "sidecar", EnvFrom: whole}, notText, false},
		"another error":              {corev1.Container{Name: etcdContainer, EnvFrom: whole}, "no space left on device", false},
	} {
		pod := waitingPod("CreateContainerError", tt.message)
		pod.Spec.Containers = []corev1.Container{tt.container}
		p := OfPod(&pod)
		if p.Cause != PodNotStarting || !strings.Contains(p.Message, tt.message) ||
			strings.Contains(p.Message, "Secret keys is") != tt.named || (p.Advice() == EncodeSecret.With("keys")) != tt.named {
			t.Errorf("%s: got %q, want the kubelet's error, and the Secret named: %t", name, p.Text(), tt.named)
		}
	}
}
