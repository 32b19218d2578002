package status

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/operator/backups"
)

// Without members, no backup Pod can show that it works. So the condition Archiving carries the verdict from when the
// cluster stopped, which outlasts restarts of the archiver and of the operator.

const asleep = "the cluster is hibernated, and "

func (v archiveView) lastArchiving() metav1.Condition {
	return ptr.Deref(meta.FindStatusCondition(v.Object.Status.Conditions, v1alpha1.ConditionArchiving), metav1.Condition{})
}

// hibernatedLog judges a continuous backup.
func (v archiveView) hibernatedLog(s *v1alpha1.EtcdArchiveStatus) verdict {
	last, r := v.lastArchiving(), ptr.Deref(v.Report, report.Report{})
	healthy := s.Lineage != nil && (last.Status == metav1.ConditionTrue || v.hasStoredAll(r))
	failing := slices.Contains([]string{
		v1alpha1.ReasonNotStored, v1alpha1.ReasonArchiverNotRunning, reasons.ClusterUnavailable.Reason,
	}, last.Reason)
	switch {
	case r.Received > r.Revision && r.FailsToStore():
		return v.leftUnstored(v.unstoredWrites(s), v.Stopped)
	case healthy && s.NewestSnapshot != nil: // spec.snapshots was removed since
		return snapshotKept(s.NewestSnapshot.Time.Time)
	case healthy:
		return yes(v1alpha1.ReasonArchived, asleep+"nothing is written to it")
	case !failing:
		return no(reasons.Note(v1alpha1.ReasonStarting, v.unstoredWrites(s)+". Backups start when it wakes up"))
	case v.Stopped != nil && !v.Stopped.MayBeOfCluster():
		return v.leftUnstored(v.unstoredWrites(s), v.Stopped)
	default:
		return v.leftUnstored(v.unstoredWrites(s), nil)
	}
}

// hasStoredAll reports whether the archiver followed the cluster until it stopped, and has stored all that it received.
// The condition may still have turned false: during the last upload, during a restart, during a wake that was canceled,
// or because the archiver missed the members before the cluster's status did.
func (v archiveView) hasStoredAll(r report.Report) bool {
	received := max(r.Received, ptr.Deref(v.Object.Status.ReceivedRevision, 0))
	until := r.Until
	if until.IsZero() && !v.FailedSince {
		until = v.StoredUntil // a new archiver learns that only from a cluster that serves
	}
	followed := !v.StoppedAt().IsZero() && v.StoppedAt().Sub(until) <= late+jobs.ArchiveInterval(v.Object)
	return followed && r.Revision >= received
}

func (v archiveView) unstoredWrites(s *v1alpha1.EtcdArchiveStatus) string {
	switch until := cmp.Or(v.StoredUntil, ptr.Deref(s.LastStoredTime, metav1.Time{}).Time); {
	case s.Lineage == nil:
		return asleep + "this EtcdArchive has stored none of its writes"
	case until.IsZero():
		return asleep + "its last writes may not be backed up"
	default:
		return asleep + "writes after " + timeText(until) + " may not be backed up"
	}
}

// hibernatedSnapshots judges scheduled snapshots. One that the hibernation itself has cut short is no failure.
func (v archiveView) hibernatedSnapshots() verdict {
	r, f := v.Report, v.Failed
	healthy := r != nil && v.lastArchiving().Status == metav1.ConditionTrue
	failed := f != nil && (!f.MayBeOfCluster() || f.At.Before(v.StoppedAt().Add(-backups.MaxSkew)))
	switch {
	case r == nil && failed:
		return v.leftUnstored(asleep+"none of its writes are backed up", f)
	case r == nil:
		return no(reasons.Note(v1alpha1.ReasonStarting, "there is no snapshot, and the cluster is hibernated: the first "+
			"one is taken when it wakes up"))
	case !healthy && failed:
		return v.leftUnstored(afterSnapshot(r.Until), f)
	case !healthy && v.StoppedAt().After(v.Schedule.Due.Add(patience)):
		// Nothing may have failed: the snapshot can fall due during a hibernation, and a wake can be too short for it.
		what := afterSnapshot(r.Until) + ", because it stopped before an overdue snapshot was taken"
		return no(reasons.Of(v1alpha1.ReasonSnapshotMissing).With(what).
			Do(reasons.WakeToBackUp.With(v.Object.Spec.ClusterName)))
	default:
		return snapshotKept(r.Until)
	}
}

func snapshotKept(at time.Time) verdict {
	return yes(v1alpha1.ReasonArchived, afterSnapshot(at)+". The storage was last checked then. The next backup is "+
		"taken after it wakes up")
}

func afterSnapshot(at time.Time) string {
	return asleep + "writes after the last snapshot, of " + timeText(at) + ", are not backed up"
}

// leftUnstored is the verdict on an archive that was failing when its cluster stopped. The failure may be nil.
func (v archiveView) leftUnstored(what string, f *backups.Failure) verdict {
	const reason = v1alpha1.ReasonNotStored
	what += ", because backups were failing when it stopped"
	wake := reasons.WakeToBackUp.With(v.Object.Spec.ClusterName)
	if f == nil {
		return no(reasons.Of(reason).With(what).Do(wake))
	}
	p := v.Destination().Explain(reason, what+": ", *f)
	return no(p.Do(p.Advice().And(wake)))
}
