package mountretry

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

var now = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

func waitingPod() *corev1.Pod {
	pod := &corev1.Pod{Spec: corev1.PodSpec{NodeName: "a", Volumes: make([]corev1.Volume, 1)}}
	pod.Name, pod.CreationTimestamp, pod.Status.Phase = "demo-0", metav1.NewTime(now), corev1.PodPending
	pod.Spec.Volumes[0].PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data"}
	return pod
}

// scheduled makes a Pod an hour old, and gives it its node some time ago.
func scheduled(ago time.Duration) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.CreationTimestamp = metav1.NewTime(now.Add(-time.Hour))
		p.Status.Conditions = []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(now.Add(-ago))},
		}
	}
}

func TestReconcile_PromptsOnlyWaitingPodsAndGivesUp(t *testing.T) {
	sandbox := []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionTrue}}
	for name, tc := range map[string]struct {
		change func(*corev1.Pod)
		want   string
	}{
		"waits for its volume": {func(*corev1.Pod) {}, "3"},
		"long had no node":     {scheduled(time.Second), "3"},
		"is noticed too late":  {scheduled(20 * time.Second), ""},
		"has no node":          {func(p *corev1.Pod) { p.Spec.NodeName = "" }, ""},
		"has no PVC":           {func(p *corev1.Pod) { p.Spec.Volumes = nil }, ""},
		"pulls its image":      {func(p *corev1.Pod) { p.Status.Conditions = sandbox }, ""},
		"runs":                 {func(p *corev1.Pod) { p.Status.Phase = corev1.PodRunning }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			pod := waitingPod()
			tc.change(pod)
			r := reconciler{fake.NewClientBuilder().WithObjects(pod).Build(), func() time.Time { return now }}
			key := client.ObjectKeyFromObject(pod)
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

func TestReconcile_GivesUpIfTheCacheLags(t *testing.T) {
	pod, elapsed, patches := waitingPod(), time.Duration(0), 0
	neverUpdated := fake.NewClientBuilder().WithObjects(pod).WithInterceptorFuncs(interceptor.Funcs{
		Patch: func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
			patches++
			return nil
		},
	}).Build()
	r := reconciler{neverUpdated, func() time.Time { return now.Add(elapsed) }}
	for wait := firstDelay; wait > 0 && elapsed < time.Hour; {
		elapsed += wait
		result, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(pod)})
		if err != nil {
			t.Fatal(err)
		}
		wait = result.RequeueAfter
	}
	if patches == 0 || elapsed > 20*time.Second {
		t.Errorf("got %d patches in %s, want some, and none after the kubelet's own retry", patches, elapsed)
	}
}
