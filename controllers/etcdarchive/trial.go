package etcdarchive

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/backups"
)

// tryHelperPods reports whether a Pod has run with the new spec.helperPods, which the members cannot prove. Until then,
// it records what keeps that Pod from running.
// Invariant: a working archiver is not stopped for settings with which no Pod starts.
func (r *Reconciler) tryHelperPods(
	ctx context.Context, a *v1alpha1.EtcdArchive, seen *observation, working, wanted *corev1.Pod,
) bool {
	seen.trial = wanted
	trials := ofComponent(seen.pods, jobs.ComponentArchiveTrial)
	i := slices.IndexFunc(trials, func(pod *corev1.Pod) bool { return pod.Name == wanted.Name })
	switch {
	case i < 0:
		err := client.IgnoreAlreadyExists(r.Client.Create(ctx, wanted.DeepCopy()))
		if !backups.Rejects(err) {
			if err != nil { // it must not keep the status and the other objects from being updated
				seen.refused = new(reasons.NotApplied.With(state.StripVarying(err.Error())))
			}
			return false
		}
		if reasons.OfError(err).Cause == reasons.QuotaExceeded && !member.AsksForMore(working, wanted) {
			return true // the quota still counts the Pod that it replaces
		}
		seen.refused = backups.OfRefusal(err, seen.cluster.Name)
	case backups.Succeeded(trials[i]):
		return true
	case backups.LastFailure(trials[i]) != nil:
		seen.refused = new(seen.explain(a, v1alpha1.ReasonNotApplied, "Pod "+wanted.Name+" failed with them: ",
			*backups.LastFailure(trials[i])))
	case trials[i].Status.Phase == corev1.PodFailed: // the kubelet has rejected it
		seen.refused = new(reasons.NotApplied.With("Pod " + wanted.Name + " failed with them: " + trials[i].Status.Message))
	default:
		seen.refused = diagnosis.New(r.Live).Pending(ctx, trials[i], seen.now)
	}
	return false
}

// trialRetry is how long a failed trial is reported before it is repeated, because the node may have been the cause.
const trialRetry = 10 * time.Minute

// clearTrials deletes the trial Pods that are no longer needed, and failed ones that are due for a retry.
func (r *Reconciler) clearTrials(ctx context.Context, seen observation) error {
	for _, pod := range ofComponent(seen.pods, jobs.ComponentArchiveTrial) {
		repeat := pod.Status.Phase == corev1.PodFailed && seen.now.Sub(pod.CreationTimestamp.Time) > trialRetry
		if seen.trial != nil && seen.trial.Name == pod.Name && !repeat {
			continue
		}
		if err := r.Client.Delete(ctx, pod, client.Preconditions{UID: &pod.UID}); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete Pod %s: %w", pod.Name, err)
		}
	}
	return nil
}
