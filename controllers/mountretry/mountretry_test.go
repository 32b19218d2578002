package mountretry

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func TestReconcile_PromptsOnlyWaitingPodsAndGivesUp(t *testing.T) {
	sandbox := []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionTrue}}
	for name, tc := range map[string]struct {
		change func(*corev1.Pod)
		want   string
	}{
		"waits for its volume": {func(*corev1.Pod) {}, "3"},
		"has no node":          {func(p *corev1.Pod) { p.Spec.NodeName = "" }, ""},
		"has no PVC":           {func(p *corev1.Pod) { p.Spec.Volumes = nil }, ""},
		"pulls its image":      {func(p *corev1.Pod) { p.Status.Conditions = sandbox }, ""},
		"runs":                 {func(p *corev1.Pod) { p.Status.Phase = corev1.PodRunning }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			pod := &corev1.Pod{Spec: corev1.PodSpec{NodeName: "a", Volumes: make([]corev1.Volume, 1)}}
			pod.Name, pod.Status.Phase = "demo-0", corev1.PodPending
			pod.Spec.Volumes[0].PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data"}
			tc.change(pod)
			r, key := reconciler{fake.NewClientBuilder().WithObjects(pod).Build()}, client.ObjectKeyFromObject(pod)
			for range 10 {
				if _, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: key}); err != nil {
					t.Fatal(err)
				}
			}
			err := r.client.Get(t.Context(), key, pod)
			if got := pod.Annotations[metadata.AnnotationMountRetries]; err != nil || got != tc.want {
				t.Errorf("got %q retries (%v), want %q", got, err, tc.want)
			}
		})
	}
}
