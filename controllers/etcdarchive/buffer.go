package etcdarchive

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// buffer is what an archiver has received from a cluster that is now down, and has not uploaded.
// Invariant: the operator does not replace its Pod, which may have the only copy of these writes. While the cluster
// serves or is hibernated, the next archiver gets them from etcd.
type buffer struct {
	pod *corev1.Pod
	// received is the last revision.
	received int64
}

// readBuffer returns nil if there is none. It asks the archiver itself, because an edit may come with the outage.
func (r *Reconciler) readBuffer(ctx context.Context, a *v1alpha1.EtcdArchive, seen observation) *buffer {
	down := meta.FindStatusCondition(seen.cluster.Status.Conditions, v1alpha1.ConditionAvailable)
	if down == nil || down.Status == metav1.ConditionTrue || seen.hibernated() {
		return nil
	}
	for _, pod := range ofComponent(seen.pods, jobs.ComponentArchiver) {
		if pod.Status.Phase != corev1.PodRunning {
			continue
		}
		var stored, received int64
		r.askArchiver(ctx, pod, &seen)
		if seen.report != nil {
			stored, received = seen.report.Revision, seen.report.Received
		}
		// An archiver that does not answer, or whose container has restarted, still has its files.
		if received == 0 && pod.CreationTimestamp.Before(&down.LastTransitionTime) {
			received = ptr.Deref(a.Status.ReceivedRevision, 0)
		}
		// If only the operator cannot reach etcd, a working archiver always has some writes that it is about to upload.
		if received > stored && (down.Status == metav1.ConditionFalse || seen.stopped != nil) {
			return &buffer{pod, received}
		}
	}
	return nil
}

// problems goes before the advice for the cause, which may be an edit or a new Pod.
func (b *buffer) problems(archiving verdict) reasons.Problems {
	if b == nil || archiving.status == metav1.ConditionTrue { // the upload is under way
		return nil
	}
	do := reasons.KeepArchiver
	if secret := jobs.MountedCredentials(&b.pod.Spec); secret != "" {
		do = do.And(reasons.UpdateMountedSecret.With(secret))
	}
	what := fmt.Sprintf("the cluster is down, and Pod %s may have the only copy of the writes up to revision %d: %s",
		b.pod.Name, b.received, archiving.Message)
	return reasons.Problems{reasons.Of(v1alpha1.ReasonNotStored).With(what).About(b.pod.Name).Within(0).
		Do(do.And(reasons.GiveUpBuffer.With(b.pod.Namespace, b.pod.Name)))}
}
