// Package act makes every write and dry run for EtcdArchives and EtcdBackups, except status updates. It returns
// what Kubernetes refuses as data, and an error only if a retry may help.
package act

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/plan"
	"github.com/quorate/quorate/internal/operator/dryrun"
	"github.com/quorate/quorate/internal/operator/memory"
	"github.com/quorate/quorate/internal/operator/owned"
)

// Executor carries out plans.
type Executor struct {
	Client client.Client
	// Live reads directly from the API server.
	Live client.Reader
	// Memory is needed only for archives.
	Memory *Memory
}

// Memory is what is kept between reconciles. The zero value is ready for use.
type Memory struct {
	reconcilers memory.PerObject[*owned.Reconciler]
}

// Forget drops what is known of an archive.
func (m *Memory) Forget(archive client.ObjectKey) { m.reconcilers.Forget(archive.String()) }

func (m *Memory) reconcilerOf(a *v1alpha1.EtcdArchive) *owned.Reconciler {
	key := client.ObjectKeyFromObject(a).String()
	if m.reconcilers.Of(key) == nil {
		m.reconcilers.Keep(key, &owned.Reconciler{})
	}
	return m.reconcilers.Of(key)
}

// StartTrial creates a trial Pod.
func (e Executor) StartTrial(ctx context.Context, pod *corev1.Pod) *backups.TrialStart {
	return &backups.TrialStart{Err: client.IgnoreAlreadyExists(e.Client.Create(ctx, pod.DeepCopy()))}
}

// Archive does the part of a plan that comes before the status write.
func (e Executor) Archive(ctx context.Context, seen *backups.Archive, d plan.Archive) (backups.Refusals, error) {
	var refusals backups.Refusals
	a, reconciler := seen.Object, e.Memory.reconcilerOf(seen.Object)
	reconciler.Begin(a, seen.Now)
	var err error
	if d.CronJob != nil {
		err = e.applyCronJob(ctx, a, d)
	}
	refusals.CronJobUnchanged = err != nil
	refusals.Postponed = e.findFullQuota(ctx, a, d)
	if refusals.Postponed != nil {
		d.Run = nil
	}
	if err == nil {
		err = e.endArchiverAndRun(ctx, d)
	}
	if d.Archiver != nil {
		err = errors.Join(e.apply(ctx, a, d.Archiver), err)
	}
	refusals.Write = notApplied(err, a)
	if err != nil && refusals.Write == nil {
		return refusals, err
	}
	refusals.Overridden = reconciler.Notices()
	if d.ExplainArchiver != nil {
		refused := e.dryRunPod(ctx, d.ExplainArchiver, d.ExplainArchiver.Spec.Template)
		refusals.ArchiverPod = backups.OfRefusal(refused, a.Spec.ClusterName)
	}
	refusals.JobPod = e.explainJobs(ctx, a.Spec.ClusterName, d.ExplainJobs...)
	return refusals, nil
}

// applyCronJob does not suspend the CronJob for a Job that cannot be created, because then no snapshot would be taken.
func (e Executor) applyCronJob(ctx context.Context, a *v1alpha1.EtcdArchive, d plan.Archive) error {
	cronJob := d.CronJob.DeepCopy()
	if d.SuspendForRun && notApplied(e.startRun(ctx, d.Run.DeepCopy(), client.DryRunAll), a) == nil {
		cronJob.Spec.Suspend = new(true)
	}
	return e.apply(ctx, a, cronJob)
}

// findFullQuota returns the quota that refuses a Job that can wait, or its Pod; nil if there is none.
func (e Executor) findFullQuota(ctx context.Context, a *v1alpha1.EtcdArchive, d plan.Archive) *reasons.Problem {
	if !d.RunCanWait {
		return nil
	}
	err := cmp.Or(e.startRun(ctx, d.Run.DeepCopy(), client.DryRunAll), e.DryRunJobPod(ctx, d.Run))
	if dryrun.Classify(err) != dryrun.OverQuota {
		return nil
	}
	return backups.OfRefusal(err, a.Spec.ClusterName)
}

// endArchiverAndRun deletes the archiver, and then starts the Job, if the plan has them.
func (e Executor) endArchiverAndRun(ctx context.Context, d plan.Archive) error {
	if d.EndArchiver != nil {
		if err := e.delete(ctx, d.EndArchiver); err != nil {
			return err
		}
	}
	if d.Run == nil {
		return nil
	}
	return e.startRun(ctx, d.Run)
}

// ClearArchive does the part of a plan that follows the status write. A Job is judged by the planned CronJob, so all
// stay if that was refused.
func (e Executor) ClearArchive(ctx context.Context, d plan.Archive, refusals backups.Refusals) error {
	var errs []error
	if !refusals.CronJobUnchanged {
		errs = append(errs, e.ChangeJobs(ctx, d.Jobs))
	}
	for _, pod := range d.EndTrials {
		errs = append(errs, e.delete(ctx, pod))
	}
	return errors.Join(errs...)
}

// Backup carries out the plan for an EtcdBackup.
func (e Executor) Backup(ctx context.Context, d plan.Backup) (backups.Refusals, error) {
	var refusals backups.Refusals
	if d.Start != nil {
		err := e.startJob(ctx, d.Start)
		if !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) {
			return refusals, err
		}
		refusals.Write = backups.OfRefusal(errors.Unwrap(err), d.Start.Labels[jobs.LabelArchived])
	}
	if d.Explain != nil {
		refusals.JobPod = e.explainJobs(ctx, d.Explain.Labels[jobs.LabelArchived], d.Explain)
	}
	return refusals, e.ChangeJobs(ctx, d.Jobs)
}

// delete deletes exactly the object that was observed.
func (e Executor) delete(ctx context.Context, obj client.Object, options ...client.DeleteOption) error {
	if obj.GetDeletionTimestamp() != nil {
		return nil
	}
	err := e.Client.Delete(ctx, obj, append(options, client.Preconditions{UID: new(obj.GetUID())})...)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %s %s: %w", owned.KindOf(obj), obj.GetName(), err)
	}
	return nil
}
