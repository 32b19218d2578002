// Package plan decides what to do for an EtcdArchive or an EtcdBackup. It is pure.
package plan

import (
	"cmp"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/operator/backups"
)

// Archive is the decision for an EtcdArchive. What is nil stays as it is.
type Archive struct {
	// CronJob and Archiver are the objects to apply. A problem with one does not block the other.
	CronJob  *batchv1.CronJob
	Archiver *appsv1.Deployment
	// EndArchiver is the Deployment to delete, and Run a Job to start once. Both wait until the CronJob is applied.
	EndArchiver *appsv1.Deployment
	Run         *batchv1.Job
	// SuspendForRun means that the CronJob must be suspended, unless Kubernetes would refuse Run.
	SuspendForRun bool
	// RunCanWait means that Run only tries new settings, so a full quota is no reason to act.
	RunCanWait bool
	// TriesSettings reports whether a snapshot was started with today's storage settings.
	TriesSettings bool

	// Trial is the Pod that tries new settings. StartTrial means that the decision is provisional: create the Pod, put
	// the answer in the observation, and plan again.
	Trial      *corev1.Pod
	StartTrial bool
	// HoldsSettings reports whether the Pods keep earlier settings of the cluster, and Refused is what is wrong with the
	// new ones.
	HoldsSettings bool
	Refused       *reasons.Problem

	// ExplainArchiver and ExplainJobs have no Pod. Only a dry run shows why.
	ExplainArchiver *appsv1.Deployment
	ExplainJobs     []*batchv1.Job

	// Jobs and EndTrials must follow the status write, which records their results.
	Jobs      Jobs
	EndTrials []*corev1.Pod
}

// ForArchive decides what runs for an archive: an archiver and restore tests, or only snapshots.
func ForArchive(seen *backups.Archive) Archive {
	var d Archive
	// If the cluster was deleted or has not started, or the schedule is invalid, what already exists keeps running.
	if seen.Cluster != nil && seen.Schedule.Invalid == "" {
		d.planObjects(seen)
	}
	if d.CronJob != nil && !d.AwaitsTrial() {
		d.Jobs = clearJobs(seen, d.CronJob)
	}
	if d.CronJob != nil && seen.TakesSnapshots() && (seen.Report == nil || seen.Replacement(&seen.Object.Status) != "") {
		d.beginOneLineage(seen)
	}
	d.EndTrials = endedTrials(seen, d.Trial)
	d.ExplainArchiver, d.ExplainJobs = archiverWithoutPod(seen), jobsWithoutPod(seen)
	return d
}

func (d *Archive) planObjects(seen *backups.Archive) {
	settings := d.planSettings(seen)
	if settings == nil {
		return
	}
	cluster, operator := settings.In(seen.Cluster), seen.Operator.PodSettings
	d.CronJob = jobs.ArchiveKeeper(cluster, operator, seen.Object, keptBackups(seen))
	settings.Record(d.CronJob)
	if seen.Volume.AttachesOnce {
		jobs.RequireBackupNode(&d.CronJob.Spec.JobTemplate.Spec.Template.Spec)
	}
	switch {
	case seen.Buffer() != nil:
		// Invariant: the operator does not replace a Pod that may have the only copy of some writes.
	case seen.TakesSnapshots():
		d.TriesSettings = triesSettings(seen, d.CronJob)
		d.EndArchiver, d.Run = ownArchiver(seen), cmp.Or(d.extraSnapshot(seen), repeatedRun(seen, d.CronJob))
	default:
		d.Archiver, d.Run = jobs.Archiver(cluster, operator, seen.Object), repeatedRun(seen, d.CronJob)
	}
}

// keptBackups dates the list of EtcdBackups. The date changes only if they have, because a new template replaces
// pending Jobs.
// Invariant: retention releases no backup that is newer than the list, however long the CronJob cannot be updated.
func keptBackups(seen *backups.Archive) *jobs.KeptBackups {
	switch listed := jobs.KeptBy(seen.CronJob); {
	case seen.Kept == nil:
		return nil
	case listed != nil && slices.Equal(listed.UIDs, seen.Kept) && !seen.HasUnlistedBackups():
		return listed
	default:
		return &jobs.KeptBackups{UIDs: seen.Kept, At: seen.Now}
	}
}

// ownArchiver returns the Deployment if it may be deleted. Before its Pod exits, it uploads any remaining data.
// Invariant: it was created for this archive.
func ownArchiver(seen *backups.Archive) *appsv1.Deployment {
	archiver := seen.Deployment
	if archiver == nil || archiver.DeletionTimestamp != nil {
		return nil
	}
	if metav1.IsControlledBy(archiver, seen.Object) || backups.Left(archiver, seen.Object.Name) {
		return archiver
	}
	return nil
}

// archiverWithoutPod returns the Deployment if Kubernetes has refused its Pod, for example because of a quota. The
// Deployment only has the first reason, and by now there may be another one.
func archiverWithoutPod(seen *backups.Archive) *appsv1.Deployment {
	if seen.TakesSnapshots() || seen.Deployment == nil || len(seen.Archivers) > 0 {
		return nil
	}
	for _, c := range seen.Deployment.Status.Conditions {
		if c.Type == appsv1.DeploymentReplicaFailure && c.Status == corev1.ConditionTrue {
			return seen.Deployment
		}
	}
	return nil
}
