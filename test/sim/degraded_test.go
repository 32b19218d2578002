package sim

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
)

// judgedAtRest is atRestWith, with the invariants on the status's claims that otherwise only schedules check.
func judgedAtRest(t *testing.T, replicas int32) *advised {
	t.Helper()
	w := atRestWith(t, replicas)
	w.claims = newClaims()
	t.Cleanup(w.reportBrokenClaim)
	w.steps(3)
	return w
}

// markForDisruption sets the condition that precedes the deletion of a Pod by Kubernetes.
func (w *advised) markForDisruption(name, reason string) {
	modify(w, name, func(pod *corev1.Pod) {
		pod.Status.Conditions = append(pod.Status.Conditions,
			corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: reason})
	})
}

// degradedUntilRestarted returns the messages with which the cluster is Degraded until the member serves in a new Pod.
// It fails the test if the cluster stops being Degraded before that.
func (w *advised) degradedUntilRestarted(name string) (messages []string) {
	old := w.pod(name).UID
	w.await(name+" has restarted", func() bool {
		pod, exists := get[*corev1.Pod](w.store, namespace, name)
		back := exists && pod.UID != old && podReady(pod)
		switch cond := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionDegraded); {
		case cond.Status == "True":
			messages = append(messages, cond.Message)
		case len(messages) > 0 && !back:
			w.t.Errorf("the cluster is no longer Degraded, although %s is down", name)
		}
		return back
	})
	return messages
}

func TestDegraded_Preemption(t *testing.T) {
	for name, row := range map[string]struct {
		replicas int32
		reason   string
		degrades bool
	}{
		"a voter is preempted":         {3, corev1.PodReasonPreemptionByScheduler, true},
		"a single member is preempted": {1, corev1.PodReasonPreemptionByScheduler, true},
		"a voter is evicted":           {3, "EvictionByEvictionAPI", false},
		"a single member is evicted":   {1, "EvictionByEvictionAPI", false},
	} {
		t.Run(name, func(t *testing.T) {
			w := judgedAtRest(t, row.replicas)
			w.markForDisruption("demo-0", row.reason)
			w.deletePods("demo-0")
			messages := w.degradedUntilRestarted("demo-0")
			if (len(messages) > 0) != row.degrades || (row.degrades && !strings.Contains(messages[0], "demo-0 was preempted")) {
				t.Errorf("the cluster was Degraded with %q, want a preemption reported: %t", messages, row.degrades)
			}
			w.rest()
			w.shows("Degraded=False AllMembersHealthy")
		})
	}
}

// The invariant on Degraded gives the status longer than a simulated Pod usually takes to stop.
func TestDegraded_WhileAPreemptedPodLingers(t *testing.T) {
	w := judgedAtRest(t, 3)
	modify(w, "demo-0", func(pod *corev1.Pod) { pod.Finalizers = []string{"example.com/slow"} })
	w.markForDisruption("demo-0", corev1.PodReasonPreemptionByScheduler)
	w.deletePods("demo-0")
	w.steps(10)
	w.shows("Degraded=True MemberUnhealthy: demo-0 was preempted")
}

// Kubernetes resets the condition of a Pod that the scheduler has failed to delete.
func TestDegraded_NotForACanceledPreemption(t *testing.T) {
	w := judgedAtRest(t, 3)
	w.markForDisruption("demo-0", corev1.PodReasonPreemptionByScheduler)
	w.steps(3)
	w.shows("Degraded=False AllMembersHealthy")
	modify(w, "demo-0", func(pod *corev1.Pod) {
		for i, c := range pod.Status.Conditions {
			if c.Type == corev1.DisruptionTarget {
				pod.Status.Conditions[i] = corev1.PodCondition{Type: c.Type, Status: corev1.ConditionFalse}
			}
		}
	})
	w.deletePods("demo-0")
	if messages := w.degradedUntilRestarted("demo-0"); len(messages) > 0 {
		t.Errorf("a later restart made the cluster Degraded with %q", messages)
	}
}
