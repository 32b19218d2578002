package backups

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// inBothModes runs a test with a continuous backup and with snapshots.
func inBothModes(t *testing.T, test func(w *world)) {
	t.Helper()
	for name, schedule := range map[string]string{"continuous": "", "snapshots": "@hourly"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newWorld(t).inBucket(schedule))
		})
	}
}

func (w *world) expectMessage(kind, words string) {
	w.t.Helper()
	if got := w.condition(kind).Message; !strings.Contains(got, words) {
		w.t.Errorf("%s says %q, want %q", kind, got, words)
	}
}

func (w *world) cancelWake() {
	w.hibernate(false)
	w.etcdDown, w.downReason = true, v1alpha1.ReasonWaking
	w.run(1)
	w.hibernate(true)
}

func TestHibernation_HealthyArchiveStaysReady(t *testing.T) {
	t.Parallel()
	inBothModes(t, func(w *world) {
		const calm = "Ready=True Archiving=True ActionRequired=False"
		w.archiving().runCronJob() // the hibernation cuts a snapshot short
		w.hibernate(true)
		w.stays(3, calm)
		w.now = w.now.Add(72 * time.Hour)
		w.startOperator()
		w.archives.Image = "quorate:next"
		w.stays(3, calm)
	})
}

func TestHibernation_StoppedMembersAreNoFailure(t *testing.T) {
	t.Parallel()
	for name, stop := range map[string]func(*world){
		"the archiver notices before the cluster's status": func(w *world) {
			w.failure, w.now = archive.ErrNoEtcd, w.now.Add(40*time.Second)
			w.reconcile()
			w.failure = nil
			w.runKubernetes()
		},
		"the archiver restarts": func(w *world) {
			w.remove(&corev1.Pod{ObjectMeta: named(archiverPod)})
			w.reconcile()
		},
		"the archiver restarts, and notices before the cluster's status": func(w *world) {
			w.remove(&corev1.Pod{ObjectMeta: named(archiverPod)})
			w.failure = archive.ErrNoEtcd
			w.runDeployment()
			w.reconcile()
			w.failure = nil
		},
		"a wake is canceled after an upgrade": func(w *world) {
			w.run(2)
			w.startOperator()
			w.archives.Image = "quorate:next"
			w.run(3)
			w.cancelWake()
		},
		"a wake is canceled": func(w *world) {
			w.run(5)
			w.cancelWake()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t).archiving()
			w.hibernate(true)
			stop(w)
			w.run(10)
			w.expect("ActionRequired=False Ready=True Archiving=True")
		})
	}
}

func TestHibernation_EmptyArchiveIsNotReady(t *testing.T) {
	t.Parallel()
	inBothModes(t, func(w *world) {
		w.hibernate(true)
		w.stays(20, "Ready=False Archiving=False ActionRequired=False")
		w.expectMessage(v1alpha1.ConditionReady, "hibernated")
		w.hibernate(false)
		w.archiving()
	})
}

func TestHibernation_FailingArchiveSaysWhatIsNotStored(t *testing.T) {
	t.Parallel()
	inBothModes(t, func(w *world) {
		w.archiving().failure = store.ErrCredentials
		stored := w.today().lineages[0].until
		w.runCronJob()
		w.run(3)
		w.hibernate(true)
		w.run(1)
		w.failure = nil
		w.startOperator()
		w.now = w.now.Add(time.Hour)
		w.stays(2, "Ready=False Archiving=False")
		w.expectMessage(v1alpha1.ConditionArchiving, stored.Format(time.RFC3339))
		follow(w, advice.Follows(w.t, reasons.WakeToBackUp), etcdArchive, func(string) {
			w.hibernate(false)
			w.run(1)
			w.runCronJob() // as the status of a failed restore test asks
		})
	})
}

func TestHibernation_ShortWakeLeavesSnapshotOverdue(t *testing.T) {
	t.Parallel()
	w := newWorld(t).inBucket("@hourly").archiving()
	w.hibernate(true)
	w.run(1)
	w.now = w.now.Add(3 * time.Hour)
	w.hibernate(false)
	w.run(1)
	w.hibernate(true)
	w.run(2)
	ready := w.condition(v1alpha1.ConditionReady)
	if ready.Reason != v1alpha1.ReasonSnapshotMissing || strings.Contains(ready.Message, "failing") {
		t.Errorf("want SnapshotMissing without a failure, got %s: %s", ready.Reason, ready.Message)
	}
}

func TestHibernation_RevertedEditIsTriedAfterWaking(t *testing.T) {
	t.Parallel()
	for _, schedule := range []string{"", "@yearly"} {
		w := newWorld(t).inBucket(schedule).archiving()
		working := w.archive().Spec.Destination
		w.renameSecret("revoked")
		w.run(2)
		w.hibernate(true)
		w.stays(1, "Ready=False")
		edit(w, etcdArchive(), func(a *v1alpha1.EtcdArchive) { a.Spec.Destination = working })
		w.stays(2, "Ready=False")
		w.hibernate(false)
		w.archiving()
	}
}

func TestHibernation_LastUploadDecides(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.hibernate(true)
	w.failure, w.uploaded, w.received = errors.New("the storage is restarting"), 7, 9
	w.stays(2, "Ready=False Archiving=False")
	w.failure = nil
	w.stays(2, "Ready=True Archiving=True")
}

func TestHibernation_RestartDoesNotHideAFailedUpload(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.hibernate(true)
	w.failure, w.uploaded, w.received = errors.New("the storage is restarting"), 7, 9
	w.stays(1, "Ready=False")
	w.remove(&corev1.Pod{ObjectMeta: named(archiverPod)})
	w.failure = nil
	w.stays(5, "Ready=False Archiving=False")
}

func TestHibernation_PausedClusterKeepsItsSnapshots(t *testing.T) {
	t.Parallel()
	w := newWorld(t).inBucket("@hourly").archiving()
	w.pause(true)
	w.hibernate(true)
	w.create(etcdBackup())
	w.stays(30, "Ready=True")
	w.expectBackup(v1alpha1.ReasonStored, "s3://backups/shop/demo at "+firstServer)
	w.expectCopies(3)
}
