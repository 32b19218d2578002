package etcdbackup

import (
	"cmp"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/etcdarchive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/operator/backups"
)

// observation is what is known of a copy.
type observation struct {
	// reason and missing say what the copy needs but does not exist.
	reason, missing string
	// wanted is the Job that the specs ask for; nil if something is missing.
	wanted *batchv1.Job
	// made is the Job's result; nil until it is done.
	made *report.Made
	// failed is the error of its last attempt, and waiting is why its Pod is not running.
	failed  *backups.Failure
	waiting *reasons.Problem
	// destination is set if an attempt was made, and the archive exists.
	destination backups.Destination
	// gaveUp reports whether there will be no other attempt, and unreported whether the Job succeeded but its Pod is gone.
	gaveUp, unreported bool
	// recall means that the Job looks up an unreported copy in the store, so it may start at any time.
	recall bool
	// expired is when the time for starting an attempt ended; zero until then.
	expired time.Time
	// late is the result of an attempt that started after that, because no operator ran to prevent it.
	late *report.Made
}

// missing says what a copy needs but does not exist; empty if everything does.
func missing(
	b *v1alpha1.EtcdBackup, a *v1alpha1.EtcdArchive, c *v1alpha1.EtcdCluster, image string,
) (reason, message string) {
	switch {
	case a == nil:
		return v1alpha1.ReasonNoArchive, fmt.Sprintf("there is no EtcdArchive %s in this namespace", b.Spec.ArchiveName)
	case c == nil || len(c.Status.Endpoints) == 0:
		return v1alpha1.ReasonNoCluster, fmt.Sprintf("EtcdCluster %s does not exist or has not started", a.Spec.ClusterName)
	case ptr.Deref(c.Spec.Hibernated, false):
		return v1alpha1.ReasonNoCluster, fmt.Sprintf("the EtcdCluster %s is hibernated, so no member can be backed up",
			c.Name)
	case a.Status.Lineage == nil: // if both began a lineage at once, the cluster would have two histories
		ready := ptr.Deref(meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionReady), metav1.Condition{})
		return v1alpha1.ReasonNoArchive, fmt.Sprintf("the EtcdArchive %s has stored nothing yet: %s", a.Name, ready.Message)
	case image == "":
		return v1alpha1.ReasonNoArchive, "the operator does not know its own image: set its --image flag"
	}
	return "", ""
}

// read records the results of a Job's Pods, and the outcome of the Job.
func (o *observation) read(pods []corev1.Pod, job backups.Job) {
	for i := range pods {
		made, _, _ := etcdarchive.Outcome(&pods[i])
		if made != nil && !o.expired.IsZero() && made.Time.After(o.expired) && backups.StartedAfter(&pods[i], o.expired) {
			o.late, made = made, nil
		}
		o.made, o.failed = cmp.Or(made, o.made), backups.Later(o.failed, backups.LastFailure(&pods[i]))
	}
	o.gaveUp = o.made == nil && (job.Is(batchv1.JobFailed) || (!o.recall && !o.expired.IsZero() && !job.Running()))
	o.unreported = o.made == nil && o.late == nil && job.Is(batchv1.JobComplete)
}

// status builds the user-visible status.
func status(b *v1alpha1.EtcdBackup, o observation, now time.Time) v1alpha1.EtcdBackupStatus {
	s := *b.Status.DeepCopy()
	s.ObservedGeneration = new(b.Generation)
	problem := o.problem(b)
	ready := metav1.Condition{
		Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: problem.Reason, Message: problem.Message,
	}
	if o.made != nil {
		ready.Status = metav1.ConditionTrue
	} else if o.gaveUp {
		ready.Message = problem.Text()
	}
	s.Waits = reasons.Waits(now, reasons.Problems{problem}, s.Waits)
	for _, c := range []metav1.Condition{reasons.ActionRequired(s.Waits), ready} {
		c.ObservedGeneration = b.Generation
		meta.SetStatusCondition(&s.Conditions, c)
	}
	if m := o.made; m != nil {
		s.Time, s.Revision, s.Lineage = new(metav1.NewTime(m.Time.Truncate(time.Second))), &m.Revision, &m.Lineage
		s.Size = resource.NewQuantity(m.Size, resource.BinarySI)
	}
	return s
}

// problem is the reason and message of Ready. It has a cause unless the copy is stored.
func (o observation) problem(b *v1alpha1.EtcdBackup) reasons.Problem {
	switch {
	case o.made != nil:
		return reasons.Note(v1alpha1.ReasonStored, fmt.Sprintf("revision %d is stored, and passed a restore test with "+
			"etcd %s. To restore it, set spec.restore.to.backupName: %s in an EtcdCluster", o.made.Revision, o.made.Etcd,
			b.Name))
	case o.gaveUp:
		return o.finalFailure()
	case o.reason != "":
		return reasons.Of(o.reason).With("nothing is stored yet: " + o.missing)
	case o.failed != nil:
		return backups.Leading(v1alpha1.ReasonRetrying, "the backup failed and is being retried: ",
			o.destination.Problem(v1alpha1.ReasonRetrying, *o.failed))
	case o.waiting != nil:
		return backups.Leading(v1alpha1.ReasonStoring, "the backup has not started: ", *o.waiting)
	default:
		return backups.Leading(v1alpha1.ReasonStoring, "", reasons.BackupSlow.With("the backup is running"))
	}
}

// finalFailure says why there is no backup.
func (o observation) finalFailure() reasons.Problem {
	const clause = "the backup failed and will not be retried: "
	p := reasons.NothingStored.With("no attempt has reported a result in time")
	switch {
	case o.late != nil:
		p.Message = "it started more than 30 minutes late, so its copy has the state of " +
			o.late.Time.UTC().Format(time.RFC3339)
	case o.missing != "":
		p.Message = o.missing
	case o.failed != nil: // with the action for its cause, if that is known
		p.Message = o.destination.Problem(v1alpha1.ReasonNothingStored, *o.failed).Text()
	case o.waiting != nil:
		p.Message = "it could not start within 30 minutes: " + o.waiting.Text()
	}
	p.Message, p.Action = clause+p.Message, reasons.NothingStored.Action
	return p
}
