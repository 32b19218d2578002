package etcdarchive

import (
	"context"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/act"
	"github.com/quorate/quorate/internal/operator/crd"
)

// Installed reports whether the API server knows one of the operator's kinds.
//
// Deprecated: It has nothing to do with archives, and is kept only for compatibility. Use the manager's RESTMapper.
func Installed(mgr ctrl.Manager, kind string) bool { return crd.Installed(mgr, kind) }

// RefusedPod returns why Kubernetes rejects the Pod of a Job that has none, or "".
//
// Deprecated: The operator no longer uses it, and it is kept only for compatibility.
func RefusedPod(ctx context.Context, c client.Client, job *batchv1.Job, pods []corev1.Pod) string {
	if !backups.JobOf(job, pods).LacksPod() {
		return ""
	}
	if err := (act.Executor{Client: c}).DryRunJobPod(ctx, job); err != nil {
		return err.Error()
	}
	return ""
}

// Outcome returns the result of a snapshot Pod: the copy that it stored or its error, and when it exited.
func Outcome(pod *corev1.Pod) (made *report.Made, failed string, at time.Time) {
	return backups.Outcome(pod)
}

// Left reports whether an object was created for the archive of this name but has no owner.
func Left(present metav1.Object, archive string) bool { return backups.Left(present, archive) }
