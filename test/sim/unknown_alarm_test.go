package sim

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/etcd"
)

// A later etcd may raise an alarm that this operator does not know. Lost members are still replaced, and everything
// else waits for an administrator.
func TestUnknownAlarm_OnlyLostMembersReplaced(t *testing.T) {
	w := newWorld(6)
	create(w, 3, false)
	settle(w)
	require := func(when, quorum string, volumes int) {
		t.Helper()
		got, pvcs := w.cluster().Status.Quorum.Summary, len(all[*corev1.PersistentVolumeClaim](w.store))
		if got != quorum || pvcs != volumes || w.failed() {
			t.Fatalf("%s: quorum %s and %d volumes, want %s and %d; failures: %v\n\ntrace:\n%s", when, got, pvcs, quorum,
				volumes, w.failures, strings.Join(w.trace, "\n"))
		}
	}
	w.etcd.SetAlarms(w.formed, etcd.Alarm{Type: "NEW"})
	w.suffer(all[*corev1.Pod](w.store)[1], volumeWiped)
	minutesPass(w, 10)
	require("a member was lost", "3/3", 4)
	scale(w, 1)
	minutesPass(w, 10)
	require("fewer members are wanted", "3/3", 4)
	degraded := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionDegraded)
	if degraded.Reason != v1alpha1.ReasonAlarm || !strings.Contains(degraded.Message, "etcd has raised the alarm NEW for an unknown member") {
		t.Errorf("the condition Degraded is %s %s: %s", degraded.Status, degraded.Reason, degraded.Message)
	}
	w.disarm()
	settle(w)
	require("the alarm is disarmed", "1/1", 1)
}
