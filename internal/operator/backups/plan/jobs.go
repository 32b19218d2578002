package plan

import (
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/operator/backups"
)

// Jobs are the changes of Jobs, in the order in which they are made.
type Jobs struct {
	Delete []*batchv1.Job
	// Replacement has the name of a deleted Job. It may be nil.
	Replacement *batchv1.Job
	// EndPods are failed attempts whose sidecars must stop, so that the Job makes the next one.
	EndPods []*corev1.Pod
}

// clearJobs keeps an archive's Jobs from blocking the next one.
// Invariant: no Job is deleted while its own container runs.
func clearJobs(seen *backups.Archive, cronJob *batchv1.CronJob) Jobs {
	var changes Jobs
	for _, j := range seen.Jobs {
		failed := j.Is(batchv1.JobFailed)
		switch {
		case j.Running():
		case j.Component() != seen.JobComponent(), j.HeldOpen(), j.Finished() && !j.Uses(jobs.LocationOf(seen.Object)),
			isSuperseded(seen, j), failed && seen.Passed.After(j.FailedAt()): // alerts on failed Jobs would go on
			changes.Delete = append(changes.Delete, j.Job)
		case j.Outdated(cronJob.Spec.JobTemplate.Spec.Template) && (!failed || metav1.IsControlledBy(j, seen.Object)):
			changes.Delete = append(changes.Delete, j.Job)
			if changes.Replacement == nil && !failed && !*cronJob.Spec.Suspend { // a CronJob does not repeat a run
				changes.Replacement = jobs.RunNow(seen.Object, cronJob, j.Name)
			}
		default:
			changes.EndPods = append(changes.EndPods, j.HeldFailures()...)
		}
	}
	return changes
}

// isSuperseded reports whether one of the operator's own Jobs has completed after this one. The CronJob's history limit
// ignores those, and a quota may have room for only one completed Job.
func isSuperseded(seen *backups.Archive, j backups.Job) bool {
	return slices.ContainsFunc(seen.Runs(), func(later backups.Job) bool {
		return metav1.IsControlledBy(later, seen.Object) && j.Status.CompletionTime.Before(later.Status.CompletionTime)
	})
}

// jobsWithoutPod returns the Jobs whose Pods Kubernetes may have refused. Otherwise only events show that.
func jobsWithoutPod(seen *backups.Archive) []*batchv1.Job {
	if seen.PendingRun() != nil {
		return nil
	}
	var found []*batchv1.Job
	for _, j := range seen.Jobs {
		if j.Component() == seen.JobComponent() && j.LacksPod() {
			found = append(found, j.Job)
		}
	}
	return found
}

// repeatedRun returns the Job that makes up for an interrupted one; nil if there is none, or another is on its way.
func repeatedRun(seen *backups.Archive, cronJob *batchv1.CronJob) *batchv1.Job {
	busy := slices.ContainsFunc(seen.Jobs, func(j backups.Job) bool { return !j.Finished() })
	if seen.Interrupted == nil || busy || *cronJob.Spec.Suspend {
		return nil
	}
	return jobs.RepeatRun(seen.Object, cronJob, seen.Interrupted)
}
