package sim

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// damageWhileRestoreWaits asks for a restore from a store that is down, and then damages the running cluster. With the
// store still down, the cluster has to become whole again, and ActionRequired has to show the store's error.
func damageWhileRestoreWaits(r *draws, w *world) {
	w.restores.storeAway = true
	w.askRestore(drawRevision(r), withConsent)
	w.workFor(drawPeriod(r, w, 0, 8))

	pods := w.podsWithoutHelpers()
	if len(pods) > 1 && flip(r, "a member loses its volume") {
		lost := pickPod(r, pods)
		deleteNamed(w, "PersistentVolumeClaim", pvcOf(lost))
		deleteNamed(w, "Pod", lost.Name)
	} else {
		for _, pod := range pickPods(r, pods) {
			deleteNamed(w, "Pod", pod.Name)
		}
	}
	minutesPass(w, 6)

	c := w.cluster()
	voters, healthy := standing(w.truth().members)
	switch status := describeStatus(c); {
	case voters != len(pods) || healthy != voters:
		w.fail("%d of %d members are healthy while a restore waits for its data: %s", healthy, len(pods), status)
	case w.conditionReason(v1alpha1.ConditionActionRequired) != reasons.RestoreFailed.Reason,
		!strings.Contains(status, storeError):
		w.fail("ActionRequired does not report the restore's error: %s", status)
	}
	w.seen.faults[repairedFirst]++
}

func (w *world) podsWithoutHelpers() []*corev1.Pod {
	var pods []*corev1.Pod
	for _, pod := range all[*corev1.Pod](w.store) {
		if !isHelper(pod) {
			pods = append(pods, pod)
		}
	}
	return pods
}
