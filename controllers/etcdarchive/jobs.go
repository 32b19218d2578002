package etcdarchive

import (
	"context"
	"errors"
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/operator/backups"
)

// readJobs returns the archive's snapshots and restore tests, without the Jobs of EtcdBackups.
func (r *Reconciler) readJobs(ctx context.Context, a *v1alpha1.EtcdArchive, pods []corev1.Pod) ([]backups.Job, error) {
	var list batchv1.JobList
	err := r.Client.List(ctx, &list, client.InNamespace(a.Namespace), client.MatchingLabels{jobs.LabelArchive: a.Name})
	if err != nil {
		return nil, fmt.Errorf("list the archive's Jobs: %w", err)
	}
	var found []backups.Job
	for i := range list.Items {
		switch list.Items[i].Labels[metadata.ComponentLabel] {
		case jobs.ComponentArchiveSnapshot, jobs.ComponentArchiveKeeper:
			found = append(found, backups.JobOf(&list.Items[i], pods))
		}
	}
	return found, nil
}

// clearJobs keeps Jobs from blocking the next one. It must follow the status write, which records their results.
// Invariant: no Job is deleted while its own container runs.
func (r *Reconciler) clearJobs(ctx context.Context, a *v1alpha1.EtcdArchive, seen observation) error {
	if seen.keeper == nil {
		return nil
	}
	var errs []error
	replaced, heldOpen := false, slices.ContainsFunc(seen.jobs, backups.Job.HeldOpen)
	for _, j := range seen.jobs {
		failed := j.Is(batchv1.JobFailed)
		switch {
		case j.Running():
		case j.Labels[metadata.ComponentLabel] != seen.keeper.Labels[metadata.ComponentLabel], j.HeldOpen(),
			failed && heldOpen: // the failure would look like the last result
			errs = append(errs, j.Delete(ctx, r.Client))
		case j.Outdated(seen.keeper.Spec.JobTemplate.Spec.Template) && (!failed || metav1.IsControlledBy(j, a)):
			err := j.Delete(ctx, r.Client)
			if err == nil && !replaced && !failed && !*seen.keeper.Spec.Suspend { // a CronJob does not repeat a run
				replaced, err = true, r.start(ctx, jobs.RunNow(a, seen.keeper, j.Name))
			}
			errs = append(errs, err)
		default:
			errs = append(errs, j.EndFailedPods(ctx, r.Client))
		}
	}
	return errors.Join(errs...)
}

// snapshotNow starts a Job once.
func (r *Reconciler) snapshotNow(ctx context.Context, job *batchv1.Job) error {
	err := r.Client.Get(ctx, client.ObjectKeyFromObject(job), &batchv1.Job{})
	if apierrors.IsNotFound(err) {
		return r.start(ctx, job)
	}
	return err
}

func (r *Reconciler) start(ctx context.Context, job *batchv1.Job) error {
	if err := r.Client.Create(ctx, job); client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("start the Job %s: %w", job.Name, err)
	}
	return nil
}
