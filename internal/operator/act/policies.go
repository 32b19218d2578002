package act

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// addPodRestartAdvice extends the advice in an error that says that a Pod can no longer be updated, because an
// admission policy changes it. The added advice is to restart the member, because a new Pod has the policy's change
// from the start. Any other error, or nil, is returned unchanged. An ephemeral member gets no such advice, because it
// cannot be replaced without an update of its Pod. The operator recreates no Pod by itself, because the update may only
// be about a label.
func addPodRestartAdvice(c *state.Cluster, err error) error {
	if err == nil || c.Ephemeral() {
		return err
	}
	p := reasons.OfError(err)
	if p.Cause != reasons.PodUpdateInvalid {
		return err
	}
	restart := reasons.RestartForPolicy.With(c.Object.Name, c.Object.Namespace)
	return &reasons.KnownError{Err: err, Problem: p.Do(p.Cause.Action.And(restart))}
}

// explainDeniedHelperPod returns the error for a Pod that could not be created. Policies word their denials freely, so
// a dry run shows whether spec.nodeName is the cause, which no field of the EtcdCluster changes.
func explainDeniedHelperPod(ctx context.Context, w *writer, pod *corev1.Pod, err error) error {
	if p := reasons.OfError(err); p.Cause == reasons.PolicyViolated && pod.Spec.NodeName != "" {
		unpinned := pod.DeepCopy()
		unpinned.Spec.NodeName = ""
		if w.Create(ctx, unpinned, client.DryRunAll) == nil {
			return &reasons.KnownError{Err: err, Problem: reasons.NodeNameDenied.With(p.Message)}
		}
	}
	return &reasons.HelperError{Cluster: w.cluster.Name, Err: err}
}
