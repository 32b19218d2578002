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
	// relapses counts the restarts that came before it, without three quiet days in between.
	relapses int
}

// checkBudget: the restarts of a member for one cause are 1, 4, 16 and then 24 hours apart, unless its quota is near.
func (w *world) checkBudget(pod *corev1.Pod, p restartPurpose) {
	last := w.restarts[p]
	rest := []time.Duration{1, 4, 16, 24}[min(last.relapses, 3)] * time.Hour
	if file, quota, _, _ := w.etcd.Space(string(pod.UID)); file >= quota/100*roomPercent {
		rest = time.Hour
	}
	switch since := w.now.Sub(last.at); {
	case since >= 72*time.Hour:
		last.relapses = 0
	case last.pod == string(pod.UID):
	case since < rest:
		w.fail("%s is restarted for %s again after only %s", pod.Name, p.cause, since)
	default:
		last.relapses++
	}
	w.restarts[p] = budgetedRestart{w.now, string(pod.UID), last.relapses}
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
