package plan

import (
	batchv1 "k8s.io/api/batch/v1"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/operator/backups"
)

// Backup is the decision for an EtcdBackup.
type Backup struct {
	// Start is the Job to create, and Explain one that has no Pod. Either may be nil.
	Start, Explain *batchv1.Job
	Jobs           Jobs
}

// ForBackup takes the backup once, with a Job that begins when everything exists that it needs.
// Invariant: no attempt starts after the time limit, and none is ended while it runs.
func ForBackup(seen *backups.Backup) Backup {
	var d Backup
	wanted := backupJob(seen)
	switch {
	case seen.Former != nil && backups.Left(seen.Former, seen.Object.Spec.ArchiveName):
		d.Jobs.Delete = []*batchv1.Job{seen.Former} // what it copies is an older state
	case seen.Former != nil:
	case seen.Job == nil:
		d.Start = wanted
	case wanted != nil && seen.Job.Outdated(wanted.Spec.Template), seen.Recall && seen.Unreported():
		d.Jobs.Delete = []*batchv1.Job{seen.Job.Job}
	case seen.AwaitsLineage() && !seen.Job.Running() && !seen.Job.Succeeded() && !seen.GaveUp():
		d.Jobs.Delete = []*batchv1.Job{seen.Job.Job} // it is created again once the archive has begun the lineage
	default:
		d.Jobs.EndPods = seen.Job.HeldFailures()
	}
	if seen.Job != nil && seen.Job.LacksPod() {
		d.Explain = seen.Job.Job
	}
	return d
}

// backupJob returns the Job, with the settings that the archive's own Pods have; nil if none should start now.
func backupJob(seen *backups.Backup) *batchv1.Job {
	if missing, _ := seen.Missing(); missing != "" || seen.Made != nil || seen.GaveUp() {
		return nil
	}
	cluster := seen.Cluster
	if seen.Settings != nil {
		cluster = seen.Settings.In(cluster)
	}
	job := jobs.BackupJob(cluster, seen.Operator.PodSettings, seen.Archive, seen.Object)
	job.Name = seen.JobName()
	if seen.Volume.AttachesOnce {
		jobs.RequireBackupNode(&job.Spec.Template.Spec)
	}
	return job
}

// ForSettledBackup deletes the Jobs with their Pods. A failed Job stays, because it starts no more Pods and their logs
// may help.
func ForSettledBackup(left []backups.Job) Jobs {
	var changes Jobs
	for _, j := range left {
		if !j.Is(batchv1.JobFailed) {
			changes.Delete = append(changes.Delete, j.Job)
		}
	}
	return changes
}
