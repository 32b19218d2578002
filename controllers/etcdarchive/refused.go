package etcdarchive

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// askOfRefusals finds out why Pods of the archive are not there.
func (r *Reconciler) askOfRefusals(
	ctx context.Context, a *v1alpha1.EtcdArchive, pods []corev1.Pod, seen *observation,
) (err error) {
	if seen.report == nil && seen.waiting == "" {
		if seen.waiting, err = r.refusedArchiver(ctx, a); err != nil {
			return err
		}
	}
	seen.restoreTestProblem, err = r.refusedJob(ctx, a, jobs.ComponentArchiveKeeper, pods)
	return err
}

// refusedArchiver says why Kubernetes makes no Pod for the archiver, for example because of a quota; empty when it
// does. The Deployment only has the first reason, and by now there may be another one.
func (r *Reconciler) refusedArchiver(ctx context.Context, a *v1alpha1.EtcdArchive) (string, error) {
	archiver := &appsv1.Deployment{}
	key := client.ObjectKey{Namespace: a.Namespace, Name: jobs.ArchiverName(a.Name)}
	if err := r.Client.Get(ctx, key, archiver); client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("read the archiver: %w", err)
	}
	for _, c := range archiver.Status.Conditions {
		if c.Type == appsv1.DeploymentReplicaFailure && c.Status == corev1.ConditionTrue {
			return refusal(ctx, r.Client, archiver, archiver.Spec.Template), nil
		}
	}
	return "", nil
}

// refusedJob says why Kubernetes makes no Pod for one of the archive's Jobs; empty when it does.
func (r *Reconciler) refusedJob(
	ctx context.Context, a *v1alpha1.EtcdArchive, component string, pods []corev1.Pod,
) (string, error) {
	var list batchv1.JobList
	if err := r.Client.List(ctx, &list, client.InNamespace(a.Namespace), client.MatchingLabels{
		jobs.LabelArchive: a.Name, metadata.ComponentLabel: component,
	}); err != nil {
		return "", fmt.Errorf("list the archive's Jobs: %w", err)
	}
	for _, job := range list.Items {
		if why := RefusedPod(ctx, r.Client, &job, pods); why != "" {
			return why, nil
		}
	}
	return "", nil
}

// RefusedPod returns why Kubernetes rejects the Pod of a Job that has none, or "". Otherwise only events show this.
func RefusedPod(ctx context.Context, c client.Client, job *batchv1.Job, pods []corev1.Pod) string {
	made := slices.ContainsFunc(pods, func(p corev1.Pod) bool { return metav1.IsControlledBy(&p, job) })
	tried := job.Status.StartTime != nil && job.Status.Active == 0
	if made || !tried || len(job.Status.Conditions) > 0 || job.DeletionTimestamp != nil {
		return ""
	}
	return refusal(ctx, c, job, job.Spec.Template)
}

// refusal says why the API server refuses a Pod of the object; empty if it accepts the Pod. It asks with a dry run.
func refusal(ctx context.Context, c client.Client, of client.Object, template corev1.PodTemplateSpec) string {
	pod := &corev1.Pod{ObjectMeta: *template.ObjectMeta.DeepCopy(), Spec: *template.Spec.DeepCopy()}
	pod.Namespace, pod.Name = of.GetNamespace(), of.GetName() // a random name would change the status each time
	var answer apierrors.APIStatus
	err := c.Create(ctx, pod, client.DryRunAll)
	if !errors.As(err, &answer) || strings.Contains(err.Error(), "does not support dry run") {
		return ""
	}
	switch code := answer.Status().Code; {
	case code == http.StatusConflict, code == http.StatusTooManyRequests, code >= http.StatusInternalServerError:
		return "" // it is not about the Pod
	default:
		return answer.Status().Message
	}
}
