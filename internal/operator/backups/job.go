package backups

import (
	"context"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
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
	return slices.ContainsFunc(j.Status.Conditions, func(c batchv1.JobCondition) bool {
		return c.Type == kind && c.Status == corev1.ConditionTrue
	})
}

// Running reports whether an attempt is in progress.
func (j Job) Running() bool {
	return slices.ContainsFunc(j.Pods, func(pod *corev1.Pod) bool { return ownState(pod).Running != nil })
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

// EndFailedPods makes the kubelet stop the sidecars of failed attempts, so that the Job makes the next one. Unlike a
// deletion, that keeps the error and the log.
func (j Job) EndFailedPods(ctx context.Context, c client.Writer) error {
	for _, pod := range j.Pods {
		if ownState(pod).Terminated == nil || Succeeded(pod) || !hasRunningSidecar(pod) {
			continue
		}
		ended := pod.DeepCopy()
		ended.Spec.ActiveDeadlineSeconds = new(int64(1))
		if err := c.Patch(ctx, ended, client.MergeFrom(pod)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("end Pod %s: %w", pod.Name, err)
		}
	}
	return nil
}

// Delete deletes the Job with its Pods.
func (j Job) Delete(ctx context.Context, c client.Writer) error {
	if j.DeletionTimestamp != nil {
		return nil
	}
	err := c.Delete(ctx, j.Job, client.PropagationPolicy(metav1.DeletePropagationBackground),
		client.Preconditions{UID: &j.UID})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete the Job %s: %w", j.Name, err)
	}
	return nil
}

// Succeeded reports whether the operator's container in the Pod has exited without an error.
func Succeeded(pod *corev1.Pod) bool {
	end := ownState(pod).Terminated
	return end != nil && end.ExitCode == 0
}

// StartedAfter reports whether the operator's container in the Pod has exited, and had started after that time.
func StartedAfter(pod *corev1.Pod, at time.Time) bool {
	end := ownState(pod).Terminated
	return end != nil && end.StartedAt.After(at)
}

func ownState(pod *corev1.Pod) corev1.ContainerState {
	for _, s := range pod.Status.ContainerStatuses {
		if s.Name == jobs.ArchiveContainer {
			return s.State
		}
	}
	return corev1.ContainerState{}
}

func hasRunningSidecar(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.ContainerStatuses,
		func(s corev1.ContainerStatus) bool { return s.Name != jobs.ArchiveContainer && s.State.Running != nil })
}
