package sim

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

type restartPurpose struct {
	member uint64
	cause  string
}

type budgetedRestart struct {
	at  time.Time
	pod string
}

// checkBudget: a restart that only moves a member's clients happens at most once an hour for each cause.
func (w *world) checkBudget(pod *corev1.Pod, p restartPurpose) {
	if last := w.restarts[p]; last.pod != string(pod.UID) && w.now.Sub(last.at) < time.Hour {
		w.fail("%s is restarted for %s again after only %s", pod.Name, p.cause, w.now.Sub(last.at))
	}
	w.restarts[p] = budgetedRestart{w.now, string(pod.UID)}
}

// recorded returns an annotation of the Pod's PVC.
func (w *world) recorded(pod *corev1.Pod, annotation string) string {
	if pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, pod.Namespace, pvcOf(pod)); exists {
		return pvc.Annotations[annotation]
	}
	return ""
}

// checkOrder: a leaving voter is not stopped if removing it instead would leave more voters to spare.
func (w *world) checkOrder(pod *corev1.Pod, t truth, member uint64) {
	spare := func(members []voter) int {
		voters, healthy := standing(members)
		return healthy - voters/2 - 1
	}
	if stopped, removed := spare(t.stopped(member)), spare(t.without(member)); stopped < removed && !w.useless(pod) {
		w.fail("stopping %s leaves %d voters to spare, and removing it would leave %d", pod.Name, stopped, removed)
	}
}
