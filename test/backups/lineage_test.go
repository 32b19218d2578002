package backups

import (
	"errors"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/test/advice"
)

const everyRound = "*/2 * * * *"

func (w *world) expectOneLineage() {
	w.t.Helper()
	if all := w.today().lineagesOf(w.clusterID); len(all) != 1 {
		w.t.Errorf("the cluster has %d lineages, want one", len(all))
	}
}

func TestLineage_PendingJobsBeginOne(t *testing.T) {
	t.Parallel()
	for name, cause := range map[string]func(*world){
		"a new archive":  func(*world) {},
		"a new endpoint": func(w *world) { w.archiving().setEndpoint(secondServer) },
		"a restore":      func(w *world) { w.archiving().clusterID++ },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t).inBucket(everyRound)
			cause(w)
			w.noNodes = true
			w.create(etcdBackup())
			w.run(3)
			w.runCronJob()
			w.run(1)
			w.noNodes = false
			w.archiving().expectOneLineage()
			w.expectBackup(v1alpha1.ReasonStored, "")
		})
	}
}

func TestLineage_ScheduleOutlastsTheOperator(t *testing.T) {
	t.Parallel()
	for name, cause := range map[string]func(*world){
		"a new archive":  func(*world) {},
		"a new endpoint": func(w *world) { w.archiving().setEndpoint(secondServer) },
		"a restore":      func(w *world) { w.archiving().clusterID++ },
		"a scheduled Job retries the first snapshot": func(w *world) {
			w.failure = errors.New("there is no bucket backups")
			w.run(20)
			w.failure, w.noNodes = nil, true
			w.run(39) // until just before the next scheduled time
			w.noNodes = false
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t).inBucket("@hourly")
			cause(w)
			w.runCluster()
			w.reconcile()
			w.runWithoutOperator(120)
			w.expectOneLineage()
			for _, l := range w.today().lineagesOf(w.clusterID) {
				if age := w.now.Sub(l.until); age > time.Hour {
					t.Errorf("the newest snapshot is %s old", age)
				}
			}
		})
	}
}

func TestLineage_PendingJobMeetsTheSchedule(t *testing.T) {
	t.Parallel()
	for rounds := 27; rounds < 33; rounds++ {
		w := newWorld(t).inBucket("@hourly")
		w.noNodes = true
		w.run(rounds)
		w.noNodes = false
		w.archiving().expectOneLineage()
	}
}

func TestLineage_BackupDoesNotWaitForALostArchiver(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(*world){
		"the archiver is scaled to 0": func(w *world) {
			edit(w.archiving(), archiver(), func(d *appsv1.Deployment) { d.Spec.Replicas = new(int32(0)) })
		},
		"the archiver is unreachable": func(w *world) { w.archiving().isolated = true },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			lose(w)
			w.clusterID++ // a restore
			w.create(etcdBackup())
			w.run(20)
			w.expectBackup(v1alpha1.ReasonStored, "")
			w.expectOneLineage()
		})
	}
}

func TestLineage_CronJobRetriesTheFirstSnapshot(t *testing.T) {
	t.Parallel()
	w := newWorld(t).inBucket(everyRound)
	w.failure = errors.New("there is no bucket backups")
	w.stays(12, "Ready=False")
	w.failure = nil
	w.archiving().expectOneLineage()
}

func TestLineage_ForeignJobDoesNotStopTheSchedule(t *testing.T) {
	t.Parallel()
	w := newWorld(t).inBucket("@hourly")
	w.create(foreignJob(jobs.FirstSnapshotName("demo")))
	w.stays(25, "Ready=False")
	w.run(5)
	w.archiving().expectOneLineage()
}

func TestLineage_SplitIsResolvedAtOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t).inBucket("@yearly")
	w.openLineage(w.today())
	w.openLineage(w.today())
	follow(w, advice.Follows(t, reasons.CompareHistories), etcdArchive, func(text string) {
		// Unlike an edit of the spec, this keeps the generation.
		a := w.archive()
		a.Annotations = map[string]string{jobs.AnnotationSupersedes: w.between(jobs.AnnotationSupersedes+`=(\S+)`, text)}
		w.must(w.Update(t.Context(), a))
	})
	w.expectOneLineage()
}
