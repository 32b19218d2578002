package backups

import (
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

func (w *world) expectBackup(reason, words string) {
	w.t.Helper()
	b := etcdBackup()
	w.has(b)
	if is := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionReady); is.Reason != reason || !strings.Contains(is.Message, words) {
		w.t.Errorf("Ready is %s: %s\nwant %s with %q", is.Reason, is.Message, reason, words)
	}
}

func (w *world) setQuota(exceeded bool) {
	w.policy = rejecting("exceeded quota: small, requested: pods=1, used: pods=3, limited: pods=3",
		func(*corev1.Pod) bool { return exceeded })
}

func TestBackup_StartsOnlyWithin30Minutes(t *testing.T) {
	t.Parallel()
	for cause, block := range map[string]func(*world, bool){
		"ResourceQuota": (*world).setQuota,
		"hibernated": func(w *world, on bool) {
			edit(w, cluster(), func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = &on })
		},
	} {
		t.Run(cause, func(t *testing.T) {
			t.Parallel()
			blockedFor := func(d time.Duration) *world {
				w := newWorld(t).archiving()
				block(w, true)
				w.create(etcdBackup())
				w.run(int(d / tick))
				w.reconcile() // a status write triggers a reconcile
				block(w, false)
				w.run(3)
				return w
			}
			blockedFor(26*time.Minute).expectBackup(v1alpha1.ReasonStored, "")
			w := blockedFor(32 * time.Minute)
			w.expectBackup(v1alpha1.ReasonNothingStored, cause)
			if w.has(&batchv1.Job{ObjectMeta: named(jobs.BackupJobName("demo"))}) {
				t.Error("the Job still exists")
			}
		})
	}
}

func TestBackup_OperatorDownAtDeadline(t *testing.T) {
	t.Parallel()
	for delay, want := range map[time.Duration]string{time.Minute: v1alpha1.ReasonStored, time.Hour: v1alpha1.ReasonNothingStored} {
		w := newWorld(t).archiving()
		w.create(etcdBackup())
		w.run(1)
		w.now = w.now.Add(delay)
		w.runKubernetes()
		w.now = w.now.Add(time.Hour)
		w.run(1)
		w.expectBackup(want, "")
	}
}
