package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/operator/backups"
)

// backupView is all that the status of an EtcdBackup depends on.
type backupView struct {
	*backups.Backup
	refusals backups.Refusals
}

// OfBackup builds the status.
func OfBackup(seen *backups.Backup, refusals backups.Refusals) v1alpha1.EtcdBackupStatus {
	v, b := backupView{seen, refusals}, seen.Object
	ready := no(v.problem())
	if v.Made != nil {
		ready.status = metav1.ConditionTrue
	}
	s := withVerdict(b, v.Archive, ready, v.Now)
	if m := v.Made; m != nil {
		s.Time, s.Revision, s.Lineage = new(metav1.NewTime(m.Time.Truncate(time.Second))), &m.Revision, &m.Lineage
		s.Size = resource.NewQuantity(m.Size, resource.BinarySI)
	}
	return s
}

// OfStoredBackup builds the status of a stored backup, from the last check of its archive. The archive may
// be nil. It returns nil if the status stays as it is.
func OfStoredBackup(b *v1alpha1.EtcdBackup, a *v1alpha1.EtcdArchive, now time.Time) *v1alpha1.EtcdBackupStatus {
	if !backups.WasStored(b) || a == nil || a.Status.BackupCheck == nil {
		return nil
	}
	check, where := a.Status.BackupCheck, ptr.Deref(a.Status.Location, "the archive")
	lost := fmt.Sprintf("revision %d cannot be restored: at %s, it was ", *b.Status.Revision, timeText(check.Time.Time))
	var ready verdict
	switch {
	case slices.Contains(check.Missing, string(b.UID)):
		ready = no(withRetry(a, reasons.BackupLost.With(lost+"missing or damaged in "+where)))
	case slices.Contains(check.Locked, string(b.UID)):
		ready = no(withRetry(a, reasons.KeyMissing.With(lost+"encrypted with a key that is missing").
			Do(backups.AddKey(a).And(reasons.GiveUpBackup))))
	case meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionReady):
		return nil
	default:
		ready = yes(v1alpha1.ReasonStored, fmt.Sprintf("revision %d was found again in %s", *b.Status.Revision, where))
	}
	return new(withVerdict(b, a, ready, now))
}

// withVerdict returns the status with the conditions and waits for that verdict on Ready. The archive may be nil.
func withVerdict(b *v1alpha1.EtcdBackup, a *v1alpha1.EtcdArchive, v verdict, now time.Time) v1alpha1.EtcdBackupStatus {
	s := *b.Status.DeepCopy()
	s.ObservedGeneration = new(b.Generation)
	s.Waits = reasons.Waits(now, reasons.Problems{v.Problem}, s.Waits)
	ready := metav1.Condition{Type: v1alpha1.ConditionReady, Status: v.status, Reason: v.Reason, Message: v.Message}
	if v.Reason == v1alpha1.ReasonNothingStored {
		ready.Message = v.Text()
	}
	for _, c := range []metav1.Condition{reasons.ActionRequired(s.Waits), ready} {
		c.ObservedGeneration, c.LastTransitionTime = b.Generation, metav1.NewTime(now) // backups.StoredSince reads it
		meta.SetStatusCondition(&s.Conditions, c)
	}
	if a != nil {
		commandTarget(a).CompleteStatus(s.Conditions, s.Waits)
	}
	return s
}

// problem is the reason and message of Ready. It has a cause unless the copy is stored.
func (v backupView) problem() reasons.Problem {
	switch reason, missing := v.missing(); {
	case v.Made != nil:
		return reasons.Note(v1alpha1.ReasonStored, fmt.Sprintf("revision %d is stored in %s, and passed a restore test "+
			"with etcd %s. To restore it, set spec.restore.to.backupName: %s in an EtcdCluster", v.Made.Revision,
			cmp.Or(v.Location, "the archive"), v.Made.Etcd, v.Object.Name))
	case v.GaveUp():
		return v.finalFailure()
	case reason != "":
		return reasons.Of(reason).With("nothing is stored yet: " + missing)
	case v.Failed != nil:
		return backups.Leading(v1alpha1.ReasonRetrying, "the backup failed and is being retried: ",
			v.destination().Problem(v1alpha1.ReasonRetrying, *v.Failed))
	case v.waiting() != nil:
		return backups.Leading(v1alpha1.ReasonStoring, "the backup has not started: ", *v.waiting())
	default:
		return backups.Leading(v1alpha1.ReasonStoring, "", reasons.BackupSlow.With("the backup is running"))
	}
}

// finalFailure says why there is no backup.
func (v backupView) finalFailure() reasons.Problem {
	const clause = "the backup failed and will not be retried: "
	p := reasons.NothingStored.With("no attempt has reported a result in time")
	switch _, missing := v.missing(); {
	case v.Late != nil:
		p.Message = "it started more than 30 minutes late, so its copy has the state of " +
			v.Late.Time.UTC().Format(time.RFC3339)
	case missing != "":
		p.Message = missing
	case v.Failed != nil: // with the action for its cause, if that is known
		p.Message = v.destination().Problem(v1alpha1.ReasonNothingStored, *v.Failed).Text()
	case v.waiting() != nil:
		p.Message = "it could not start within 30 minutes: " + v.waiting().Text()
	}
	p.Message, p.Action = clause+p.Message, reasons.NothingStored.Action
	return p
}

// missing is what the backup lacks, once no other Job is in its way.
func (v backupView) missing() (reason, message string) {
	if v.Former != nil {
		return "", ""
	}
	return v.Missing()
}

// waiting is why no attempt is running; nil if nothing is wrong.
func (v backupView) waiting() *reasons.Problem {
	switch {
	case v.NameIsTaken():
		return new(reasons.JobNameTaken.With("the Job " + v.Former.Name + " does not belong to this EtcdBackup, so the " +
			"operator leaves it unchanged").About(v.Former.Name))
	case v.Former != nil:
		return new(reasons.BackupSlow.With("the Job of a previous EtcdBackup with this name is being deleted"))
	default:
		return cmp.Or(v.refusals.Write, v.refusals.JobPod, v.Pending)
	}
}

func (v backupView) destination() backups.Destination {
	return backups.Destination{Archive: v.Archive, Size: v.Volume.Size}
}
