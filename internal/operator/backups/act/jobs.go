package act

import (
	"context"
	"errors"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/plan"
)

// ChangeJobs makes the changes. One that fails does not stop the others.
func (e Executor) ChangeJobs(ctx context.Context, changes plan.Jobs) error {
	var errs []error
	for _, job := range changes.Delete {
		errs = append(errs, e.delete(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground)))
	}
	if changes.Replacement != nil {
		errs = append(errs, e.startJob(ctx, changes.Replacement))
	}
	for _, pod := range changes.EndPods {
		errs = append(errs, e.endPod(ctx, pod))
	}
	return errors.Join(errs...)
}

// startRun starts a Job of an archive, unless it exists. A Job of that name without the archive's label is foreign.
func (e Executor) startRun(ctx context.Context, job *batchv1.Job, options ...client.CreateOption) error {
	switch present, err := e.findExisting(ctx, job); {
	case err != nil:
		return err
	case present == nil:
		return e.startJob(ctx, job, options...)
	case present.GetLabels()[jobs.LabelArchive] != job.Labels[jobs.LabelArchive]:
		return &foreignError{object: job}
	default:
		return nil
	}
}

func (e Executor) startJob(ctx context.Context, job *batchv1.Job, options ...client.CreateOption) error {
	if err := e.Client.Create(ctx, job, options...); client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("start the Job %s: %w", job.Name, err)
	}
	return nil
}

// endPod makes the kubelet stop a Pod's sidecars. Unlike a deletion, that keeps the error and the log.
func (e Executor) endPod(ctx context.Context, pod *corev1.Pod) error {
	ended := pod.DeepCopy()
	ended.Spec.ActiveDeadlineSeconds = new(int64(1))
	if err := e.Client.Patch(ctx, ended, client.MergeFrom(pod)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("end Pod %s: %w", pod.Name, err)
	}
	return nil
}

// explainJobs returns why Kubernetes rejects the Pod of one of the Jobs; nil if it accepts them all.
func (e Executor) explainJobs(ctx context.Context, cluster string, all ...*batchv1.Job) *reasons.Problem {
	for _, job := range all {
		if err := e.DryRunJobPod(ctx, job); err != nil {
			return backups.OfRefusal(err, cluster)
		}
	}
	return nil
}

// DryRunJobPod returns why the API server rejects a Pod of the Job; nil if it accepts the Pod.
func (e Executor) DryRunJobPod(ctx context.Context, job *batchv1.Job) error {
	return e.dryRunPod(ctx, job, job.Spec.Template)
}

// dryRunPod returns why the API server rejects a Pod of the object; nil if it accepts the Pod.
func (e Executor) dryRunPod(ctx context.Context, of client.Object, template corev1.PodTemplateSpec) error {
	pod := &corev1.Pod{ObjectMeta: *template.ObjectMeta.DeepCopy(), Spec: *template.Spec.DeepCopy()}
	pod.Namespace, pod.Name = of.GetNamespace(), of.GetName() // a random name would change the status each time
	if err := e.Client.Create(ctx, pod, client.DryRunAll); backups.Rejects(err) {
		return err
	}
	return nil
}
