package member

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestContainerResources_Defaults(t *testing.T) {
	storage := corev1.ResourceList{corev1.ResourceEphemeralStorage: *spectest.Quantity("1Gi")}
	small := list("100m", "100Mi")
	for name, tc := range map[string]struct {
		user *corev1.ResourceRequirements
		want corev1.ResourceRequirements
	}{
		"nothing is given": {nil, corev1.ResourceRequirements{Requests: small}},
		"a limit for memory is its request, too": {
			&corev1.ResourceRequirements{Limits: list("", "4Gi")},
			corev1.ResourceRequirements{Requests: list("100m", "4Gi"), Limits: list("", "4Gi")},
		},
		"a limit and a request for memory": {
			&corev1.ResourceRequirements{Requests: list("", "2Gi"), Limits: list("", "4Gi")},
			corev1.ResourceRequirements{Requests: list("100m", "2Gi"), Limits: list("", "4Gi")},
		},
		"a limit below the default": {
			&corev1.ResourceRequirements{Limits: list("50m", "")},
			corev1.ResourceRequirements{Requests: list("50m", "100Mi"), Limits: list("50m", "")},
		},
		"a CPU request of 0 is kept": {
			&corev1.ResourceRequirements{Requests: list("0", "2Gi")},
			corev1.ResourceRequirements{Requests: list("0", "2Gi")},
		},
		"something else": {
			&corev1.ResourceRequirements{Limits: storage}, corev1.ResourceRequirements{Requests: small, Limits: storage},
		},
	} {
		t.Run(name, func(t *testing.T) {
			before := tc.user.DeepCopy()
			if diff := cmp.Diff(tc.want, ContainerResources(tc.user)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(before, tc.user); diff != "" {
				t.Errorf("the spec has changed (-before +after):\n%s", diff)
			}
		})
	}
}

// A member that was started with fewer requests keeps running; the next edit of its resources completes them in place.
func TestChangeResources_AddsMissingCPURequest(t *testing.T) {
	const version = "3.6.16"
	was, now := spectest.Cluster(amounts(nil, list("", "2Gi"))), spectest.Cluster(amounts(nil, list("", "4Gi")))
	pod := runningPod(was)
	pod.Spec.Containers[0].Resources = corev1.ResourceRequirements{Requests: list("", "2Gi"), Limits: list("", "2Gi")}
	if d := Compare(pod.Annotations[metadata.AnnotationApplied], Applied(was, version)); !d.None() {
		t.Errorf("an upgrade of the operator alone changes it: %+v", d)
	}
	want := state.Difference{Resources: true, More: true}
	if diff := cmp.Diff(want, Compare(pod.Annotations[metadata.AnnotationApplied], Applied(now, version))); diff != "" {
		t.Errorf("difference (-want +got):\n%s", diff)
	}
	ChangeResources(pod, now)
	wanted := corev1.ResourceRequirements{Requests: list("100m", "4Gi"), Limits: list("", "4Gi")}
	if diff := cmp.Diff(wanted, pod.Spec.Containers[0].Resources); diff != "" {
		t.Errorf("resources (-want +got):\n%s", diff)
	}
}
