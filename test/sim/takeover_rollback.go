package sim

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// rollsBack reports whether the user wants to return to the source, or the operator has recorded that.
func (w *world) rollsBack() bool {
	for _, r := range w.recoveries() {
		if r.Takeover.RolledBack {
			return true
		}
	}
	c := w.cluster()
	return c != nil && c.Spec.Adopt != nil && ptr.Deref(c.Spec.Adopt.RollBack, false)
}

// checkStopForRollBack: no member is stopped for a rollback until the source has answered with its data.
func (w *world) checkStopForRollBack(pod *corev1.Pod) {
	if m := w.takeover; m.launched && w.rollsBack() && !m.shown {
		w.fail("member %s is stopped, although the source has not shown that it can take over", pod.Name)
	}
}

// checkResume: after the switch, the fence is lifted only at the source that has the data, and when no member has a
// Pod. checkFirstPod makes sure that none gets one later, so the two clusters never both accept writes.
func (w *world) checkResume() {
	m := w.takeover
	if m.resumed = true; m.current() != m.taken.source {
		w.fail("the cluster is given up for a source that has lost its data")
	}
	for _, pod := range w.podsOfMembers() {
		w.fail("the fence is lifted, although member %s may accept writes", pod.Name)
	}
}

// checkRolledBack: the source has all writes up to the fence and accepts more, and the cluster keeps its volumes.
func (w *world) checkRolledBack() {
	c := w.takeover.taken
	asked := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionActionRequired)
	switch result := w.cluster().Status.TakeOver; {
	case len(c.source.values) <= len(c.values):
		w.fail("the source accepts no writes after the rollback")
	case len(w.pvcsWith(w.latch().Token)) < int(*w.cluster().Spec.Replicas):
		w.fail("the rollback has deleted a volume")
	case len(w.recoveries()) == 0 && asked != nil && asked.Reason == v1alpha1.ReasonTakeOverRefused:
		// Only the record says what happened.
	case result == nil || ptr.Deref(result.Result, "") != v1alpha1.TakeOverRolledBack:
		w.fail("the status does not show the rollback: %s", describeStatus(w.cluster()))
	}
}
