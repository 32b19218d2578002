package jobs

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
)

// Another namespace chooses the relay's image.
func TestUserRelay_HasNoSecretOrToken(t *testing.T) {
	c := spectest.Cluster()
	c.Spec.HelperPods = &v1alpha1.HelperPods{Env: []corev1.EnvVar{
		{Name: "TEAM", Value: "shop"},
		{Name: "HTTPS_PROXY", ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{Key: "proxy"}}},
	}}
	pod := UserRelay(c, spectest.Operator(), &v1alpha1.EtcdUser{}, "relay", "etcd").Spec
	if env := pod.Containers[0].Env; len(env) != 1 || env[0].Name != "TEAM" {
		t.Errorf("the environment is %v, want only TEAM", env)
	}
	if len(pod.Volumes) > 0 || *pod.AutomountServiceAccountToken {
		t.Errorf("it mounts %v, or a token", pod.Volumes)
	}
}
