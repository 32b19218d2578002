package main

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/test/kubetest"
)

func TestOwnImage_SkipsOpenShiftPullSecret(t *testing.T) {
	t.Setenv("POD_NAMESPACE", "system")
	t.Setenv("POD_NAME", "operator")
	t.Setenv("CONTAINER_NAME", "manager")
	api := kubetest.New(t, &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "system", Name: "operator"},
		Spec: corev1.PodSpec{
			ServiceAccountName: "quorate", Containers: []corev1.Container{{Name: "manager", Image: "private/quorate"}},
			ImagePullSecrets: []corev1.LocalObjectReference{{Name: "quorate-dockercfg-x7k2p"}, {Name: "registry"}},
		},
	})
	image, secrets, err := ownImage(t.Context(), api)
	if err != nil || image != "private/quorate" || !slices.Equal(secrets, []string{"registry"}) {
		t.Errorf("got the image %q and the Secrets %v (%v), want private/quorate and registry", image, secrets, err)
	}
}
