package backups

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// tryAgain runs the command at the end of the advice.
func (w *world) tryAgain(text string) {
	w.t.Helper()
	w.between(`kubectl -n shop create job demo-\S+ --from=cronjob/(`+keeper().Name+`)`, text)
	w.runCronJob()
}

func TestRestoreTest_Fails(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.failure = errors.New("the database is damaged")
	w.runCronJob()
	w.run(2)
	w.failure = nil // the next scheduled test is a day away
	follow(w, advice.Follows(t, reasons.RetryJob), etcdArchive, w.tryAgain)
}

func TestRestoreTest_CannotStart(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.policy = rejecting("exceeded quota: small, requested: pods=1, used: pods=3, limited: pods=3",
		func(*corev1.Pod) bool { return true })
	w.runCronJob()
	if w.run(3); w.condition(v1alpha1.ConditionActionRequired).Reason != "QuotaExceeded" || !w.is(v1alpha1.ConditionReady) {
		t.Errorf("ActionRequired is %+v", w.condition(v1alpha1.ConditionActionRequired))
	}
	w.policy = nil
	if w.run(1); w.is(v1alpha1.ConditionActionRequired) {
		t.Errorf("ActionRequired is still %+v", w.condition(v1alpha1.ConditionActionRequired))
	}
}

func TestSnapshots_BadSchedule(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.schedule("0 0 30 2 *")
	follow(w, advice.Follows(t, reasons.BadSchedule.Action), etcdArchive, func(string) { w.schedule("@daily") })
}

func TestSnapshots_VolumeFull(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.schedule("@hourly")
	w.archiving().used = 3 << 29
	follow(w, advice.Follows(t, reasons.ExpandBackupPVC), etcdArchive, func(text string) {
		if got := w.condition(v1alpha1.ConditionArchiving); got.Reason != v1alpha1.ReasonNotStored {
			t.Errorf("a failed snapshot is reported only once it is overdue: %+v", got)
		}
		w.expand(text)
		w.tryAgain(text)
	})
}

func TestSnapshots_NotStarted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.schedule("@hourly")
	w.archiving().cronStopped = true
	follow(w, advice.Follows(t, reasons.CheckCronJob), etcdArchive, func(text string) {
		w.cronStopped = false
		w.tryAgain(text)
	})
}

func TestBackup_NoArchive(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.remove(etcdArchive())
	w.create(etcdBackup())
	follow(w, advice.Follows(t, reasons.NoCluster.Action), etcdBackup,
		func(string) { w.create(etcdArchive()) })
}

func TestBackup_VolumeFull(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.used = 3 << 29
	w.create(etcdBackup())
	follow(w, advice.Follows(t, reasons.ExpandBackupPVC), etcdBackup, w.expand)
}

func TestBackup_Hangs(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.hangs = true
	w.create(etcdBackup())
	follow(w, advice.Follows(t, reasons.BackupSlow.Action), etcdBackup, func(string) { w.hangs = false })
}

func TestBackup_PodCannotStart(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.remove(pvc(""))
	w.create(pvc("nfs"), etcdBackup())
	follow(w, advice.Follows(t, reasons.RecreateBackupPVC), etcdBackup, func(string) {
		w.remove(pvc(""))
		w.create(pvc("standard"))
	})
}

func TestBackup_GivesUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.failure = errors.New("there is no bucket backups")
	w.create(etcdBackup())
	follow(w, advice.Follows(t, reasons.NothingStored.Action), etcdBackup, func(string) {
		w.failure = nil
		w.remove(etcdBackup())
		w.create(etcdBackup())
	})
}
