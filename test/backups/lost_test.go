package backups

import (
	"maps"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// withStoredBackup runs a test on an encrypted archive that has a stored EtcdBackup.
func withStoredBackup(t *testing.T, test func(*testing.T, *world)) {
	for name, schedule := range map[string]string{"streaming": "", "snapshots": "@daily"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.create(keySecret("first"))
			w.setEncryption(true)
			if schedule != "" {
				w.schedule(schedule)
			}
			w.archiving().create(etcdBackup())
			w.run(3)
			w.backupIs(v1alpha1.ReasonStored)
			test(t, w)
		})
	}
}

func (w *world) backupIs(reason string) {
	w.t.Helper()
	b := etcdBackup()
	w.has(b)
	if ready := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionReady); ready.Reason != reason {
		w.t.Fatalf("the EtcdBackup says %+v, want %s", ready, reason)
	}
}

func TestLostBackup_ObjectsAreDeleted(t *testing.T) {
	t.Parallel()
	withStoredBackup(t, func(t *testing.T, w *world) {
		named := maps.Clone(w.today().named)
		clear(w.today().named)
		w.runCronJob()
		follow(w, advice.Follows(t, reasons.BackupLost.Action), etcdBackup, func(string) {
			(&sequence{world: w}).loseFinishedPods()
			w.startOperator()
			w.run(20) // past the limit for a first copy
			if w.backupIs(reasons.BackupLost.Reason); len(w.today().named) > 0 {
				t.Error("the EtcdBackup has taken another copy")
			}
			w.today().named = named
			w.runCronJob()
		})
	})
}

func TestLostBackup_KeyIsReplaced(t *testing.T) {
	t.Parallel()
	withStoredBackup(t, func(t *testing.T, w *world) {
		w.setKeys("second")
		w.runCronJob()
		follow(w, advice.Follows(t, reasons.GiveUpBackup), etcdBackup, func(string) {
			w.backupIs(reasons.KeyMissing.Reason)
			w.remove(etcdBackup())
			w.create(etcdBackup())
		})
		w.setKeys("third")
		w.runCronJob()
		follow(w, advice.Follows(t, reasons.AddFormerKey), etcdBackup, func(string) {
			w.setRetiredKeys("second")
			w.runCronJob()
		})
	})
}

func TestLostBackup_NeedsEvidence(t *testing.T) {
	t.Parallel()
	t.Run("the storage fails", func(t *testing.T) {
		withStoredBackup(t, func(_ *testing.T, w *world) {
			w.failure = store.ErrCredentials
			w.runCronJob()
			w.run(5)
			w.backupIs(v1alpha1.ReasonStored)
		})
	})
	t.Run("the check came before the copy", func(t *testing.T) {
		withStoredBackup(t, func(_ *testing.T, w *world) {
			w.remove(etcdBackup())
			w.run(1)
			w.create(etcdBackup())
			w.reconcile()
			w.runCronJob() // it runs before the EtcdBackup's Job, and has its UID
			for range 4 {
				w.run(1)
				w.backupIs(v1alpha1.ReasonStored)
			}
		})
	})
}

func TestLostBackup_PVCIsDeleted(t *testing.T) {
	t.Parallel()
	withStoredBackup(t, func(t *testing.T, w *world) {
		edit(w, pvc(""), func(c *corev1.PersistentVolumeClaim) { c.Finalizers = []string{"kubernetes.io/pvc-protection"} })
		w.remove(pvc(""))
		nothingIsRestorable := func() {
			t.Helper()
			w.run(2)
			w.backupIs(reasons.BackupLost.Reason)
			if s := w.archive().Status; s.RecoverableFrom != nil || s.LastStoredTime != nil || s.NewestSnapshot != nil || w.is(v1alpha1.ConditionProven) {
				t.Errorf("backups are called restorable: %+v", s)
			}
		}
		follow(w, advice.Follows(t, reasons.BackupVolumeDeleted.Action), etcdArchive, func(string) {
			nothingIsRestorable()
			(&sequence{world: w}).loseFinishedPods()
			edit(w, pvc(""), func(c *corev1.PersistentVolumeClaim) { c.Finalizers = nil })
			nothingIsRestorable()
			writes := w.statusWrites
			if w.run(2); w.statusWrites != writes {
				t.Errorf("the status keeps changing: %+v", w.archive().Status)
			}
			w.create(pvc("standard")) // on the retained volume
			w.now = w.now.Add(time.Minute)
			w.runCronJob()
		})
		w.run(2)
		w.backupIs(v1alpha1.ReasonStored)
	})
}
