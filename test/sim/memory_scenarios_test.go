package sim

import (
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
)

// memoryScenarios are played only by stored schedules. Generated ones raise requests whenever they fill a database.
func memoryScenarios(w *world) []action {
	return []action{
		{"the data outgrows the memory request", 0, always, atRest(w, outgrowMemory)},
		{"someone else asks for memory that the kubelet cannot give", 0, always, atRest(w, func(_ *draws, w *world) {
			declineResizes(corev1.PodReasonInfeasible)(w)
			changeEachPod(func(p *corev1.Pod) { maps.Copy(resourcesOf(p).Requests, memory("300Mi")) })(w)
			w.tick() // until the kubelet has answered, this resize counts as pending
			w.staysUndisturbed(2 * time.Minute)
		})},
	}
}

func outgrowMemory(r *draws, w *world) {
	obstacle := pick(r, "obstacle", []string{"none", corev1.PodReasonDeferred, "small nodes", "a quota"})
	want := "100Mi"
	switch obstacle {
	case "none":
		want = "768Mi"
	case "small nodes":
		allocate("850Mi")(w) // 768Mi would fit, but leave less than a tenth
	case "a quota":
		limitMemory(w)
	default:
		declineResizes(obstacle)(w)
	}
	w.fill(200 * mib)
	w.staysUndisturbed(3 * time.Minute)
	w.checkMemoryRequests(want)
}

// staysUndisturbed lets time pass. Invariant: a resize that the spec does not ask for restarts no member, and the
// cluster stays Ready.
func (w *world) staysUndisturbed(d time.Duration) {
	defer func() { w.pace = tickLength }()
	w.pace = 5 * time.Second
	before := w.containerIDs()
	for end := w.now.Add(d); w.now.Before(end) && !w.failed(); {
		w.step(0)
		switch {
		case w.containerIDs() != before:
			w.fail("a member is restarted for a resize that the spec does not ask for")
		case !meta.IsStatusConditionTrue(w.cluster().Status.Conditions, v1alpha1.ConditionReady):
			w.fail("a resize that the spec does not ask for holds back Ready: %s", describeStatus(w.cluster()))
		}
	}
}

func (w *world) checkMemoryRequests(want string) {
	for _, pod := range view[*corev1.Pod](w.store) {
		if got := resourcesOf(pod).Requests.Memory().String(); got != want {
			w.fail("%s requests %s of memory, want %s", pod.Name, got, want)
		}
	}
}

func declineResizes(reason string) func(*world) {
	return func(w *world) { w.obstacles.resize = func(*corev1.Pod) string { return reason } }
}

func changeEachPod(change func(*corev1.Pod)) func(*world) {
	return func(w *world) {
		for _, pod := range all[*corev1.Pod](w.store) {
			change(pod)
			w.store.put(pod)
		}
	}
}

func allocate(size string) func(*world) {
	return func(w *world) {
		for _, node := range all[*corev1.Node](w.store) {
			maps.Copy(node.Status.Allocatable, memory(size))
			w.store.put(node)
		}
	}
}

func limitMemory(w *world) {
	must(w.store.create(&corev1.ResourceQuota{
		Namespace: namespace, Name: "memory",
		Spec: corev1.ResourceQuotaSpec{Hard: memory("8Gi")},
	}))
}
