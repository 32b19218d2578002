package plan

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/dryrun"
)

// trialRetry is how long a failed trial is reported before it is repeated, because the node may have been the cause.
const trialRetry = 10 * time.Minute

// AwaitsTrial reports whether a trial is under way, and nothing is known to be wrong with it.
func (d *Archive) AwaitsTrial() bool { return d.Trial != nil && d.Refused == nil }

// planTrial reports whether a Pod has run with the new spec.helperPods, which the members cannot prove. Until then, it
// records what keeps that Pod from running.
// Invariant: a working archiver is not stopped for settings with which no Pod starts.
func (d *Archive) planTrial(seen *backups.Archive, working, wanted backups.Settings) (passed bool) {
	d.Trial = trialPod(seen, wanted)
	for _, pod := range seen.PodsOf(jobs.ComponentArchiveTrial) {
		if pod.Name == d.Trial.Name {
			d.Refused = trialProblem(seen, pod)
			return backups.Succeeded(pod)
		}
	}
	if seen.TrialStart == nil {
		d.StartTrial = true
		return false
	}
	switch err := seen.TrialStart.Err; {
	case dryrun.Classify(err) == dryrun.OverQuota && !member.AsksForMore(trialPod(seen, working), d.Trial):
		return true // the quota still counts the Pod that it replaces
	case backups.Rejects(err):
		d.Refused = backups.OfRefusal(err, seen.Cluster.Name)
	case err != nil: // it must not keep the status and the other objects from being updated
		d.Refused = new(reasons.NotApplied.With(state.StripVaryingErrorParts(err.Error())))
	}
	return false
}

func trialPod(seen *backups.Archive, settings backups.Settings) *corev1.Pod {
	return jobs.ArchiveTrial(settings.In(seen.Cluster), seen.Operator.PodSettings, seen.Object)
}

// trialProblem says why a trial Pod has failed or does not start; nil if nothing is wrong.
func trialProblem(seen *backups.Archive, pod *corev1.Pod) *reasons.Problem {
	clause := "Pod " + pod.Name + " failed with them: "
	switch failure := backups.LastFailure(pod); {
	case backups.Succeeded(pod):
		return nil
	case failure != nil:
		return new(seen.Destination().Explain(v1alpha1.ReasonNotApplied, clause, *failure))
	case pod.Status.Phase == corev1.PodFailed: // the kubelet has rejected it
		return new(reasons.NotApplied.With(clause + pod.Status.Message))
	default:
		return seen.Pending[pod.Name]
	}
}

// endedTrials returns the trial Pods that are no longer needed, and failed ones that are due for a retry.
func endedTrials(seen *backups.Archive, current *corev1.Pod) []*corev1.Pod {
	return slices.DeleteFunc(seen.PodsOf(jobs.ComponentArchiveTrial), func(pod *corev1.Pod) bool {
		repeat := pod.Status.Phase == corev1.PodFailed && seen.Now.Sub(pod.CreationTimestamp.Time) > trialRetry
		return current != nil && current.Name == pod.Name && !repeat
	})
}
