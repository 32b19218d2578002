//go:build e2e

package e2e

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

// One run of the CronJob is frozen. To save half an hour, the test then dates that run back in the CronJob's status.
func TestArchive_SnapshotsContinueBesideHungJob(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	w.create("demo", spec(1)).ready()
	w.snapshotArchive("* * * * *", 5*time.Minute)
	w.archiveSays(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, reasons.IntervalIgnored.Reason)

	hung := w.freezeScheduledSnapshot()
	earlier := time.Now().Add(-32 * time.Minute).UTC().Format(time.RFC3339)
	w.kubectl("patch", "cronjob", "demo-archive-keeper", "--subresource=status", "--type=merge",
		"-p", `{"status":{"lastScheduleTime":"`+earlier+`"}}`)
	for range 2 {
		w.snapshotAfter("demo", time.Now())
	}
	w.archiveSays(v1alpha1.ConditionReady, metav1.ConditionTrue, "kubectl -n "+w.namespace+" delete job "+hung)

	w.kubectl("delete", "job", hung)
	w.eventually("waiting until the CronJob takes snapshots again", 2*settle, func(ctx context.Context) string {
		var keeper batchv1.CronJob
		if err := w.Client.Get(ctx, client.ObjectKey{Namespace: w.namespace, Name: "demo-archive-keeper"}, &keeper); err != nil {
			return err.Error()
		}
		if last := keeper.Status.LastSuccessfulTime; last == nil || time.Since(last.Time) > time.Minute {
			return asJSON(keeper.Status)
		}
		return ""
	})
	w.kubectl("patch", "etcdarchive", "demo", "--type=merge", "-p", `{"spec":{"interval":null}}`)
	w.eventually("waiting until the notice is gone", settle, func(context.Context) string {
		return w.kubectl("get", "etcdarchive", "demo", "-o", "jsonpath={.status.waits}")
	})
}

// A killed upload has left a file that takes most of the volume. While that is new, it must stay.
func TestArchive_VolumeWarnsAndFreesItself(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1))
	c.ready()
	for i := range 12 { // a full copy then takes about 0.7 MB
		var value strings.Builder
		for value.Len() < 100_000 {
			value.WriteString(rand.Text())
		}
		c.etcdctl("demo-0", "put", fmt.Sprint("/random/", i), value.String())
	}
	w.archive("demo", w.archiveVolume(), nil)
	var archivers corev1.PodList
	w.must(w.Client.List(w.ctx, &archivers, client.InNamespace(w.namespace),
		client.MatchingLabels{metadata.ComponentLabel: jobs.ComponentArchiver}))
	volume, err := w.VolumePath(w.ctx, &archivers.Items[0])
	w.must(err)
	leftover := filepath.Join(volume, w.namespace, "demo", ".unfinished-1")
	w.must(framework.FillVolume(volume))
	w.must(os.Rename(filepath.Join(volume, framework.Ballast), leftover))
	w.leaveFree(leftover, 1<<20)

	w.runRestoreTest("demo") // the archiver then measures the volume, and otherwise only every five minutes
	w.archiveSays(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, "backups will soon stop", "Shorten spec.retention.window")
	w.archiveIs("demo", v1alpha1.ConditionReady)

	w.must(framework.FillVolume(volume))
	c.etcdctl("demo-0", "put", "/more", "data")
	w.archiveSays(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, "PVC archive is full", "--from=cronjob/demo-archive-keeper")
	dayOld := time.Now().Add(-25 * time.Hour)
	w.must(os.Chtimes(leftover, dayOld, dayOld))
	w.kubectl("create", "job", "free", "--from=cronjob/demo-archive-keeper")
	w.archiveIs("demo", v1alpha1.ConditionReady)
	w.archiveSays(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, "no action is required")
}

// A first installation is retried before any client has written.
func TestHistories_BackupAtRevision1AsksNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	volume, manifest := w.archiveVolume(), spec(1, reclaim(v1alpha1.ReclaimDelete))
	c := w.create("demo", manifest)
	c.ready()
	w.archive("demo", volume, nil)
	w.archived("demo")
	first := w.lineage("demo")
	c.loseWithArchive()

	w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdArchive{
		Namespace: w.namespace, Name: "demo",
		Spec: v1alpha1.EtcdArchiveSpec{ClusterName: "demo", Destination: volume},
	}))
	c.createAgain(manifest)
	c.ready()
	w.archiveIs("demo", v1alpha1.ConditionReady)
	w.archiveSays(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, "no action is required")
	if now := w.lineage("demo"); now == first {
		t.Errorf("the new cluster continues the lineage %s", now)
	}
}

// snapshotArchive creates the EtcdArchive demo with a schedule, and waits for its first snapshot.
func (w *world) snapshotArchive(schedule string, interval time.Duration) {
	w.t.Helper()
	w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdArchive{
		Namespace: w.namespace, Name: "demo",
		Spec: v1alpha1.EtcdArchiveSpec{
			ClusterName: "demo", Destination: w.archiveVolume(), Interval: &metav1.Duration{Duration: interval},
			Snapshots: &v1alpha1.ArchiveSnapshots{Schedule: schedule},
		},
	}))
	w.archiveIs("demo", v1alpha1.ConditionReady)
}

// freezeScheduledSnapshot stops the program of a Job of the CronJob, and returns the Job's name. The program runs for
// only a few seconds.
func (w *world) freezeScheduledSnapshot() (job string) {
	w.t.Helper()
	w.eventually("waiting for a scheduled snapshot to freeze", 2*settle, func(ctx context.Context) string {
		var pods corev1.PodList
		if err := w.Client.List(ctx, &pods, client.InNamespace(w.namespace)); err != nil {
			return err.Error()
		}
		for _, pod := range pods.Items {
			job = pod.Labels[batchv1.JobNameLabel]
			if !strings.HasPrefix(job, "demo-archive-keeper-") || pod.Status.Phase == corev1.PodSucceeded {
				continue
			}
			for end := time.Now().Add(5 * time.Second); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
				if _, err := framework.Freeze(&pod, "quorate-archive"); err == nil {
					return ""
				}
			}
		}
		return "none is running"
	})
	return job
}

// leaveFree shortens the file that has filled a volume, until that many bytes are free.
func (w *world) leaveFree(file string, bytes int64) {
	w.t.Helper()
	for {
		var volume syscall.Statfs_t
		w.must(syscall.Statfs(file, &volume))
		missing := bytes - int64(volume.Bavail*uint64(volume.Bsize))
		if missing <= 0 {
			return
		}
		info, err := os.Stat(file)
		w.must(err)
		w.must(os.Truncate(file, info.Size()-missing))
	}
}

// archiveSays waits until a condition of the EtcdArchive demo has the status, and a message with all the words.
func (w *world) archiveSays(kind string, status metav1.ConditionStatus, words ...string) {
	w.t.Helper()
	w.eventually("waiting until the archive says "+words[0], settle, func(ctx context.Context) string {
		var a v1alpha1.EtcdArchive
		if err := w.Client.Get(ctx, client.ObjectKey{Namespace: w.namespace, Name: "demo"}, &a); err != nil {
			return err.Error()
		}
		if !meta.IsStatusConditionPresentAndEqual(a.Status.Conditions, kind, status) {
			return asJSON(a.Status.Conditions)
		}
		return lacking(meta.FindStatusCondition(a.Status.Conditions, kind).Message, words)
	})
	w.t.Log(w.kubectl("get", "etcdarchive", "demo", "-o", "jsonpath={.status.waits}"))
}
