package backups

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// RefusedPod returns why Kubernetes rejects the Pod of a Job that has none, or nil. Otherwise only events show this.
func RefusedPod(ctx context.Context, c client.Client, job *batchv1.Job, pods []corev1.Pod) error {
	exists := slices.ContainsFunc(pods, func(p corev1.Pod) bool {
		return metav1.IsControlledBy(&p, job) && p.Status.Phase != corev1.PodFailed
	})
	tried := job.Status.StartTime != nil && job.Status.Active == 0
	if exists || !tried || len(job.Status.Conditions) > 0 || job.DeletionTimestamp != nil {
		return nil
	}
	return Refusal(ctx, c, job, job.Spec.Template)
}

// Refusal returns why the API server rejects a Pod of the object; nil if it accepts the Pod. It asks with a dry run.
func Refusal(ctx context.Context, c client.Client, of client.Object, template corev1.PodTemplateSpec) error {
	pod := &corev1.Pod{ObjectMeta: *template.ObjectMeta.DeepCopy(), Spec: *template.Spec.DeepCopy()}
	pod.Namespace, pod.Name = of.GetNamespace(), of.GetName() // a random name would change the status each time
	if err := c.Create(ctx, pod, client.DryRunAll); Rejects(err) {
		return err
	}
	return nil
}

// Rejects reports whether an error is the API server's judgment of the object that was to be created.
func Rejects(err error) bool {
	var answer apierrors.APIStatus
	if !errors.As(err, &answer) || strings.Contains(err.Error(), "does not support dry run") {
		return false
	}
	code := answer.Status().Code
	return code != http.StatusConflict && code != http.StatusTooManyRequests && code < http.StatusInternalServerError
}

// OfRefusal explains an object that the API server rejects, as for a member's Pod. It returns nil for nil.
func OfRefusal(err error, cluster string) *reasons.Problem {
	if err == nil {
		return nil
	}
	p := reasons.OfError(err)
	if p.Cause == reasons.Failed {
		p = reasons.NotApplied.With(err.Error())
	}
	return new(diagnosis.WithOrigin(p, cluster))
}
