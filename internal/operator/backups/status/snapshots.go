package status

import (
	"cmp"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/operator/backups"
)

// patience is how long a due snapshot may take, including its restore test, before it counts as missing.
const patience = 30 * time.Minute

func (v archiveView) newestSnapshot() *v1alpha1.ArchivedState {
	if v.Report == nil {
		return nil
	}
	s := &v1alpha1.ArchivedState{
		Time: new(metav1.NewTime(v.Report.Until.Truncate(time.Second))), Revision: &v.Report.Revision,
		Version: &v.Report.Proof.Etcd, KeyIDs: v.SnapshotKeyIDs,
	}
	if v.Report.Size > 0 {
		s.SizeBytes = &v.Report.Size
	}
	return s
}

// snapshotting says whether the due snapshots were taken.
func (v archiveView) snapshotting() verdict {
	switch {
	case v.Schedule.Invalid != "":
		return no(reasons.Of(v1alpha1.ReasonBadSchedule).With("spec.snapshots is invalid, so the previous settings stay " +
			"in effect: " + v.Schedule.Invalid))
	case v.Cluster == nil:
		return v.noCluster()
	case v.Hibernated():
		return v.hibernatedSnapshots()
	case v.isOverdue():
		return v.overdue()
	default:
		return v.onTime()
	}
}

func (v archiveView) isOverdue() bool {
	return v.Report != nil && v.Now.After(v.Schedule.Due.Add(patience))
}

// onTime judges an archive whose snapshot is not overdue yet. It does not wait for that if an attempt has failed.
func (v archiveView) onTime() verdict {
	switch r, waiting := v.Report, cmp.Or(v.waiting(), v.refused()); {
	case v.Failed != nil:
		return no(withRetry(v.Object, v.notStoring(*v.Failed, "the last snapshot failed: ").Problem))
	case r == nil && waiting != nil:
		return no(backups.Leading(v1alpha1.ReasonNotStored, "the first snapshot cannot be taken: ", *waiting))
	case r == nil:
		return starting("the first snapshot is being taken")
	default:
		fine := yes(v1alpha1.ReasonArchived, fmt.Sprintf("the storage was last checked at %s, by the newest snapshot, and "+
			"the next one is due at %s. Only snapshots can be restored, not the times between them", timeText(r.Until),
			timeText(v.Schedule.Due)))
		if v.waiting() != nil {
			fine.Problem = backups.Leading(fine.Reason, fine.Message+". Its Pod is pending: ", *v.waiting())
		}
		return fine
	}
}

// overdue explains a missing snapshot.
func (v archiveView) overdue() verdict {
	const reason = v1alpha1.ReasonSnapshotMissing
	missing := fmt.Sprintf("the snapshot that was due at %s is missing, and the newest one is from %s",
		timeText(v.Schedule.Due), timeText(v.Report.Until))
	switch {
	case v.waiting() != nil:
		return no(backups.Leading(reason, missing+". Its Pod is pending: ", *v.waiting()))
	case v.Failed != nil:
		failed := v.Destination().Explain(reason, missing+". The last attempt failed: ", *v.Failed)
		return no(withRetry(v.Object, failed.Within(0)))
	case v.ScheduledJob() != "":
		running := reasons.Of(reason).With(missing + ". Job " + v.ScheduledJob() + " has not finished")
		return no(withRetry(v.Object, running.Do(reasons.DeleteHungJob.With(v.Object.Namespace, v.ScheduledJob()))))
	default:
		return no(withRetry(v.Object, reasons.Of(reason).With(missing).Do(reasons.CheckCronJob)))
	}
}

// ignoredInterval is the notice for an interval next to a schedule. The API server fills in the default everywhere.
func (v archiveView) ignoredInterval() reasons.Problems {
	interval := jobs.ArchiveInterval(v.Object)
	if !v.TakesSnapshots() || interval == jobs.ArchiveInterval(&v1alpha1.EtcdArchive{}) {
		return nil
	}
	return reasons.Problems{reasons.IntervalIgnored.With(interval.String())}
}

// provenSnapshot says whether the newest snapshot was tried. A snapshot that was not tried is not reported.
func (v archiveView) provenSnapshot() verdict {
	if v.FailedUpkeep == nil {
		return v.proven()
	}
	const clause = "the newest snapshot passed its restore test, but no backups expire, because maintenance of the " +
		"archive failed: "
	return no(withRetry(v.Object, v.Destination().Explain(v1alpha1.ReasonRehearsalFailed, clause, *v.FailedUpkeep)))
}
