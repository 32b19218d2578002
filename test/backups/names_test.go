package backups

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/test/advice"
)

// foreignJob has finished, so that the model does not run it.
func foreignJob(name string) *batchv1.Job {
	return &batchv1.Job{ObjectMeta: named(name), Status: batchv1.JobStatus{
		Conditions: []batchv1.JobCondition{{Type: batchv1.JobComplete}},
	}}
}

func TestJobName_TakenByAForeignJob(t *testing.T) {
	t.Parallel()
	w, job := newWorld(t).inBucket("@yearly"), foreignJob(jobs.FirstSnapshotName("demo"))
	w.create(job)
	follow(w, advice.Follows(t, reasons.NameTaken.Action), etcdArchive, func(string) { w.remove(job) })

	job = foreignJob(jobs.BackupJobName("demo"))
	w.create(job, etcdBackup())
	follow(w, advice.Follows(t, reasons.JobNameTaken.Action), etcdBackup, func(string) {
		w.expectBackup(v1alpha1.ReasonStoring, "the Job demo-etcd-backup does not belong to this EtcdBackup")
		w.remove(job)
	})
}

func TestJobName_LaggingCacheIsNoConflict(t *testing.T) {
	t.Parallel()
	w := newWorld(t).inBucket("@yearly")
	w.cacheLag, w.slow = 3*tick, true
	w.run(1)
	w.stays(1, "Ready=False")
	w.expectMessage(v1alpha1.ConditionReady, "the first snapshot is being taken")
	w.archiving().create(etcdBackup())
	w.run(2)
	w.expectBackup(v1alpha1.ReasonStoring, "the backup is running")
}
