package backups

import (
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// startLimit is how long after its creation an attempt may start. A later state is not the one that was asked for.
// The Job's own deadline cannot do this: it would also end a large copy that started in time.
const startLimit = 30 * time.Minute

// Backup is the observation of an EtcdBackup.
type Backup struct {
	Object   *v1alpha1.EtcdBackup
	Now      time.Time
	Operator Operator

	// Archive and Cluster are nil if they do not exist. Settings are those of the archive's own Pods, and may be nil.
	Archive  *v1alpha1.EtcdArchive
	Cluster  *v1alpha1.EtcdCluster
	Settings *Settings
	Volume   Volume

	// Recall means that the first Job has stored a copy, but its Pod is gone with the result. That Job stays as the
	// record, and the rest describes a second one that looks the copy up in the store. It may start at any time.
	Recall bool
	// Job is nil until it is created. Former is a Job of that name that belongs to something else.
	Job    *Job
	Former *batchv1.Job
	// Pods are the attempts, and Pending is why one does not start.
	Pods    []corev1.Pod
	Pending *reasons.Problem

	// Assess derives the rest.
	Result
}

// Result is what the attempts have achieved.
type Result struct {
	// Made is the stored copy; nil until there is one. Location is where it is, or "" if that is unknown.
	Made     *report.Made
	Location string
	// Late is the copy of an attempt that started after the limit, because no operator ran to prevent it.
	Late *report.Made
	// Failed is the error of the last attempt that failed.
	Failed *Failure
}

// IsSettled reports whether the EtcdBackup makes no other attempt.
// Invariant: one that is lost takes no other copy, which would have later data under the same name.
func IsSettled(b *v1alpha1.EtcdBackup) bool {
	ready := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionReady)
	return WasStored(b) || (ready != nil && ready.Reason == v1alpha1.ReasonNothingStored)
}

// Assess derives the result from the Pods.
// Invariant: a copy that began after the limit does not pass for the state that was asked for.
func (b *Backup) Assess() {
	b.Result = Result{}
	for i := range b.Pods {
		pod := &b.Pods[i]
		b.Failed = Later(b.Failed, LastFailure(pod))
		switch made, _, _ := Outcome(pod); {
		case made == nil:
		case b.expired() && made.Time.After(b.startDeadline()) && StartedAfter(pod, b.startDeadline()):
			b.Late = made
		default:
			b.Made, b.Location = made, jobs.LocationOfPod(&pod.Spec)
		}
	}
}

func (b *Backup) startDeadline() time.Time { return b.Object.CreationTimestamp.Add(startLimit) }

func (b *Backup) expired() bool { return b.Now.After(b.startDeadline()) }

// JobName is the name of the Job that the observation is about.
func (b *Backup) JobName() string {
	if b.Recall {
		return jobs.RecallJobName(b.Object.Name)
	}
	return jobs.BackupJobName(b.Object.Name)
}

// GaveUp reports whether there is no copy, and will be no other attempt.
func (b *Backup) GaveUp() bool {
	tooLate := b.expired() && !b.Recall
	switch {
	case b.Made != nil:
		return false
	case b.Job == nil:
		return tooLate
	default:
		return b.Job.Is(batchv1.JobFailed) || (tooLate && !b.Job.Running())
	}
}

// Unreported reports whether the Job has succeeded, but its Pod is gone.
func (b *Backup) Unreported() bool {
	return b.Job != nil && b.Made == nil && b.Late == nil && b.Job.Is(batchv1.JobComplete)
}

// FullVolume reports whether the last attempt has failed for lack of space on the destination.
func (b *Backup) FullVolume() bool { return b.Failed.isFullVolume() }

// AwaitsLineage reports whether the archive has yet to begin the cluster's lineage. If an attempt began one at the same
// time, the cluster would have two histories. But if the archiver cannot run after a restore, an EtcdBackup is the only
// way to back up the new cluster.
func (b *Backup) AwaitsLineage() bool {
	a := b.Archive
	if a == nil {
		return false
	}
	restored := replacement(&a.Status, b.Cluster) != ""
	return !hasLineage(a) || (restored && !hasLostArchiver(a))
}

// hasLostArchiver reports whether the archiver needs an administrator before it runs or responds.
func hasLostArchiver(a *v1alpha1.EtcdArchive) bool {
	ready := ptr.Deref(meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionReady), metav1.Condition{})
	return ready.Reason == v1alpha1.ReasonArchiverNotRunning &&
		meta.IsStatusConditionTrue(a.Status.Conditions, v1alpha1.ConditionActionRequired)
}

// NameIsTaken reports whether the Job in the way is not that of a previous EtcdBackup, and so stays.
func (b *Backup) NameIsTaken() bool {
	if b.Former == nil || Left(b.Former, b.Object.Spec.ArchiveName) {
		return false
	}
	owner := metav1.GetControllerOf(b.Former)
	return owner == nil || owner.Kind != "EtcdBackup"
}

// Missing says what a copy needs but does not exist; empty if everything does.
func (b *Backup) Missing() (reason, message string) {
	switch a, c := b.Archive, b.Cluster; {
	case a == nil:
		return v1alpha1.ReasonNoArchive, "there is no EtcdArchive " + b.Object.Spec.ArchiveName + " in this namespace"
	case c == nil || len(c.Status.Endpoints) == 0:
		return v1alpha1.ReasonNoCluster, fmt.Sprintf("EtcdCluster %s does not exist or has not started", a.Spec.ClusterName)
	case jobs.Hibernates(c):
		return v1alpha1.ReasonNoCluster, fmt.Sprintf("the EtcdCluster %s is hibernated, so no member can be backed up",
			c.Name)
	case b.AwaitsLineage():
		ready := ptr.Deref(meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionReady), metav1.Condition{})
		return v1alpha1.ReasonNoArchive, fmt.Sprintf(
			"the EtcdArchive %s has stored nothing yet for this cluster and location: %s", a.Name, ready.Message)
	case b.Operator.OperatorImage == "":
		return v1alpha1.ReasonNoArchive, "the operator does not know its own image: set its --image flag"
	}
	return "", ""
}
