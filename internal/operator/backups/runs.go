package backups

import (
	"cmp"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/podresult"
)

// evicted is the reason with which the kubelet ends a Pod that uses too much disk or memory (pkg/kubelet/eviction).
const evicted = "Evicted"

// MaxSkew is the difference between two clocks from which one counts as wrong. It allows for a slow reconcile.
const MaxSkew = 2 * time.Minute

// assessRuns completes the failures that the Pods show, and ends those that a later run has passed after.
// Invariant: a failure outlasts its Pods and its Job.
func (a *Archive) assessRuns() {
	a.Passed = a.lastPass()
	a.Failed = Later(a.Failed, a.recordedFailure(a.runType()))
	known := Later(a.Failed, a.FailedUpkeep)
	for _, j := range a.Runs() {
		explained := known != nil && !known.At.Before(j.CreationTimestamp.Time)
		failed := j.Is(batchv1.JobFailed) && !j.Succeeded()
		if failed && !explained && !a.Passed.After(j.FailedAt()) {
			a.noteUnexplained(j)
		}
	}
	a.Failed, a.FailedUpkeep = a.unlessPassed(a.Failed), a.unlessPassed(a.FailedUpkeep)
}

// noteUnexplained judges a Job that has failed, although none of its attempts is known to have. Kubernetes counts a
// drained or preempted Pod as a failed attempt. A podFailurePolicy could not tell those from the kubelet's evictions.
// Invariant: a Job that the operator has started is not repeated. It has had more attempts.
func (a *Archive) noteUnexplained(j Job) {
	cause := j.condition(batchv1.JobFailed)
	switch {
	case cause.Reason == batchv1.JobReasonDeadlineExceeded:
		a.Failed = Later(a.Failed, &Failure{At: j.FailedAt(), Message: "Job " + j.Name + " did not finish in time"})
	case metav1.IsControlledBy(j, a.Object):
		message := "every attempt of Job " + j.Name + " ended without a result, as in a drain or a preemption"
		a.Failed = Later(a.Failed, &Failure{At: j.FailedAt(), Message: message})
	default:
		a.Interrupted = j.Job
	}
}

func (a *Archive) unlessPassed(f *Failure) *Failure {
	if f != nil && a.Passed.After(f.At) {
		return nil
	}
	return f
}

// lastPass is when a run last passed, in Kubernetes' whole seconds. The report may not have that run's proof yet.
func (a *Archive) lastPass() time.Time {
	times := []time.Time{a.LastProof()}
	for _, pod := range a.attempts() {
		if Succeeded(pod) {
			times = append(times, podresult.MainContainerState(pod).Terminated.FinishedAt.Time)
		}
	}
	times = append(slices.DeleteFunc(times, a.isFuture), time.Time{}) // a node's clock dates these, but not a Job
	for _, j := range a.Runs() {
		if j.Status.CompletionTime != nil {
			times = append(times, j.Status.CompletionTime.Time)
		}
	}
	return slices.MaxFunc(times, time.Time.Compare)
}

// LastProof is the time of the newest proof in the store, in whole seconds; zero if there is none. Until the store is
// listed, it is what the status has.
func (a *Archive) LastProof() time.Time {
	switch r := a.Report; {
	case r != nil && r.Proof != nil:
		return r.Proof.At.Truncate(time.Second)
	case r != nil && !r.From.IsZero():
		return time.Time{}
	default:
		return ptr.Deref(a.Object.Status.LastProvenTime, metav1.Time{}).Time
	}
}

// failureOfRun is the failure of a restore test or a snapshot; nil if the Pod was only interrupted.
// Invariant: the kubelet's eviction is a failure. It shows that the run has outgrown its disk or memory.
func failureOfRun(pod *corev1.Pod) *Failure {
	f := LastFailure(pod)
	switch {
	case pod.Status.Reason == evicted && f == nil && !Succeeded(pod): // none of its containers had started
		f = &Failure{Message: cmp.Or(pod.Status.Message, "the kubelet evicted the Pod"), Pod: pod}
	case pod.Status.Reason != evicted && isDisrupted(pod):
		return nil
	}
	return f
}

// noteAttempt records the failure of a Pod, unless its Job has passed with another attempt.
func (a *Archive) noteAttempt(pod *corev1.Pod) {
	passed := slices.ContainsFunc(a.Jobs, func(j Job) bool { return j.Succeeded() && slices.Contains(j.Pods, pod) })
	if f := failureOfRun(pod); f != nil && !passed {
		f.At = a.dateExit(pod, f.At)
		a.Failed = Later(a.Failed, f)
	}
}

// dateExit falls back on the API server's clock if the kubelet has lost the container, or if its clock is ahead. No run
// could end a failure in the future.
func (a *Archive) dateExit(pod *corev1.Pod, at time.Time) time.Time {
	if at.IsZero() || a.isFuture(at) {
		return pod.CreationTimestamp.Time
	}
	return at
}

func (a *Archive) isFuture(at time.Time) bool { return at.After(a.Now.Add(MaxSkew)) }

func isDisrupted(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue
	})
}
