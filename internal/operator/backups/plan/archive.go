// Package plan decides what to do for an EtcdArchive or an EtcdBackup. It is pure.
package plan

import (
	"cmp"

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
	d.CronJob = jobs.ArchiveKeeper(cluster, operator, seen.Object, seen.Kept)
	settings.Record(d.CronJob)
	if seen.Volume.AttachesOnce {
		jobs.RequireBackupNode(&d.CronJob.Spec.JobTemplate.Spec.Template.Spec)
	}
	switch {
	case seen.Buffer() != nil:
		// Invariant: the operator does not replace a Pod that may have the only copy of some writes.
	case seen.TakesSnapshots():
		d.EndArchiver, d.Run = ownArchiver(seen), cmp.Or(extraSnapshot(seen, d.CronJob), repeatedRun(seen, d.CronJob))
	default:
		d.Archiver, d.Run = jobs.Archiver(cluster, operator, seen.Object), repeatedRun(seen, d.CronJob)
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
