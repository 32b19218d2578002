package sim

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/etcdmodel"
)

// The schedules of this file repeat what "make chaos" has found.

func requireOfSchedule(t *testing.T, w *world, holds bool, otherwise string) {
	t.Helper()
	if !holds || w.failed() {
		t.Fatalf("%s; failures: %v\n\ntrace:\n%s", otherwise, w.failures, strings.Join(w.trace, "\n"))
	}
}

// After a slow link, followers still named their leader and were ready, but got no entries. A rollout stopped another
// voter, which the majority needed.
func TestRollout_WaitsForFollowerThatNamesLeaderButServesNothing(t *testing.T) {
	w := newWorld(6)
	create(w, 3, false)
	settle(w)
	stalled, uids := "", map[types.UID]bool{}
	for _, pod := range all[*corev1.Pod](w.store) {
		if stalled == "" && pod.Name != *w.cluster().Status.Leader {
			stalled = pod.Name
		} else {
			uids[pod.UID] = true
		}
	}
	untouched := func() (n int) {
		for _, pod := range all[*corev1.Pod](w.store) {
			if uids[pod.UID] {
				n++
			}
		}
		return n
	}
	w.etcd.Fault = func(call etcdmodel.Call) etcdmodel.Outcome {
		if call.Method == etcdmodel.MethodRead && strings.HasPrefix(call.Target.ServerName, stalled+".") {
			return etcdmodel.DropRequest
		}
		return w.etcdFault(call)
	}
	w.restartAll()
	minutesPass(w, 10)
	requireOfSchedule(t, w, untouched() == 2, "a voter was restarted that the majority needed")
	w.etcd.Fault = w.etcdFault
	settle(w)
	requireOfSchedule(t, w, untouched() == 0, "the restart did not continue")
}

// Between the change of a Pod's image and the kubelet's reaction, the cluster was Degraded, with a warning.
func TestUpgrade_NotDegradedWhileKubeletIsLate(t *testing.T) {
	w := newWorld(6)
	create(w, 3, false)
	settle(w)
	w.editVersion("3.7.3")
	waited := false
	for range 30 {
		w.step(0)
		w.now = w.now.Add(tickLength)
		for range 3 { // no kubelet acts between these
			w.operators[0].cache.sync()
			w.reconcile(0)
		}
		degraded := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionDegraded)
		if strings.Contains(degraded.Message, "is about to be restarted") {
			waited = true
			requireOfSchedule(t, w, degraded.Status == "False", "it is Degraded: "+degraded.Message)
		}
	}
	requireOfSchedule(t, w, waited, "the operator never waited for a kubelet")
}

// The operator was cut off during a hibernation. Available said that the members were stopped, while they served.
func TestHibernation_AvailableUnknownWhileOperatorIsCutOff(t *testing.T) {
	w := newWorld(6)
	create(w, 3, false)
	settle(w)
	cutOff := func(on bool) {
		for _, pod := range all[*corev1.Pod](w.store) {
			w.hide(pod, on)
		}
	}
	cutOff(true)
	w.hibernate(true)
	minutesPass(w, 1)
	available := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionAvailable)
	requireOfSchedule(t, w, available.Status == "Unknown", "Available is not Unknown: "+available.Message)
	cutOff(false)
	minutesPass(w, 3)
	requireOfSchedule(t, w, w.conditionReason(v1alpha1.ConditionAvailable) == v1alpha1.ReasonHibernated,
		"the hibernation did not continue")
}
