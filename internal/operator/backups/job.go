package backups

import (
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Job is a backup Job with its Pods. It is judged by the operator's own container, whatever else was injected.
type Job struct {
	*batchv1.Job
	Pods []*corev1.Pod
}

// JobOf selects the Job's Pods.
func JobOf(job *batchv1.Job, pods []corev1.Pod) Job {
	j := Job{Job: job}
	for i := range pods {
		if metav1.IsControlledBy(&pods[i], job) {
			j.Pods = append(j.Pods, &pods[i])
		}
	}
	return j
}

// Is reports whether the Job has that condition.
func (j Job) Is(kind batchv1.JobConditionType) bool {
	return j.condition(kind).Status == corev1.ConditionTrue
}

func (j Job) condition(kind batchv1.JobConditionType) batchv1.JobCondition {
	for _, c := range j.Status.Conditions {
		if c.Type == kind {
			return c
		}
	}
	return batchv1.JobCondition{}
}

// FailedAt is when a failed Job gave up. That is no earlier than its creation.
func (j Job) FailedAt() time.Time {
	if at := j.condition(batchv1.JobFailed).LastTransitionTime; at.After(j.CreationTimestamp.Time) {
		return at.Time
	}
	return j.CreationTimestamp.Time
}

// Finished reports whether the Job will make no other attempt.
func (j Job) Finished() bool { return j.Is(batchv1.JobComplete) || j.Is(batchv1.JobFailed) }

// Component says what the Job is for.
func (j Job) Component() string { return j.Labels[metadata.ComponentLabel] }

// Running reports whether an attempt is in progress.
func (j Job) Running() bool {
	return slices.ContainsFunc(j.Pods, func(pod *corev1.Pod) bool {
		return podresult.MainContainerState(pod).Running != nil
	})
}

// Succeeded reports whether an attempt has.
func (j Job) Succeeded() bool {
	return j.Is(batchv1.JobComplete) || slices.ContainsFunc(j.Pods, Succeeded)
}

// Outdated reports whether the Job has not done its work, and would do it with another Pod than the spec asks for.
func (j Job) Outdated(wanted corev1.PodTemplateSpec) bool {
	return !j.Running() && !j.Succeeded() && j.DeletionTimestamp == nil &&
		jobs.HelperSpec(&j.Spec.Template) != jobs.HelperSpec(&wanted)
}

// HeldOpen reports whether the Job has succeeded, but cannot complete because of a sidecar.
func (j Job) HeldOpen() bool {
	return slices.ContainsFunc(j.Pods, func(pod *corev1.Pod) bool { return Succeeded(pod) && hasRunningSidecar(pod) })
}

// HeldFailures returns the Pods of failed attempts whose sidecars keep the Job from making the next one.
func (j Job) HeldFailures() []*corev1.Pod {
	var held []*corev1.Pod
	for _, pod := range j.Pods {
		if podresult.MainContainerState(pod).Terminated != nil && !Succeeded(pod) && hasRunningSidecar(pod) {
			held = append(held, pod)
		}
	}
	return held
}

// LacksPod reports whether the Job should have a Pod by now, and has none.
func (j Job) LacksPod() bool {
	exists := slices.ContainsFunc(j.Pods, func(pod *corev1.Pod) bool { return pod.Status.Phase != corev1.PodFailed })
	tried := j.Status.StartTime != nil && j.Status.Active == 0
	return tried && !exists && len(j.Status.Conditions) == 0 && j.DeletionTimestamp == nil
}

// Succeeded reports whether the operator's container in the Pod has exited without an error.
func Succeeded(pod *corev1.Pod) bool {
	end := podresult.MainContainerState(pod).Terminated
	return end != nil && end.ExitCode == 0
}

// StartedAfter reports whether the operator's container in the Pod has exited, and had started after that time.
func StartedAfter(pod *corev1.Pod, at time.Time) bool {
	end := podresult.MainContainerState(pod).Terminated
	return end != nil && end.StartedAt.After(at)
}

func hasRunningSidecar(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.ContainerStatuses,
		func(s corev1.ContainerStatus) bool { return s.Name != jobs.ArchiveContainer && s.State.Running != nil })
}

// Outcome returns the result of a snapshot Pod: the copy that it stored or its error, and when it exited.
func Outcome(pod *corev1.Pod) (made *report.Made, failed string, at time.Time) {
	var m report.Made
	switch end := podresult.Read(pod); {
	case end == nil || end.Restarted:
		return nil, "", time.Time{}
	case end.Own && end.Decode(&m) == nil && m.Lineage != "": // it may have failed after it stored the copy
		return &m, "", end.FinishedAt.Time
	case end.ExitCode != 0:
		return nil, end.Message, end.FinishedAt.Time
	default:
		return nil, "", time.Time{}
	}
}

// Left reports whether an object was created for the archive of this name but has no owner. Either the owner was
// deleted with --cascade=orphan, or the object was restored from a Kubernetes backup.
func Left(present metav1.Object, archive string) bool {
	labels := present.GetLabels()
	return metav1.GetControllerOf(present) == nil && labels[jobs.LabelArchive] == archive &&
		labels[metadata.ManagedByLabel] == metadata.ManagedBy
}
