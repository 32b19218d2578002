package podresult

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// Container is the name of the container that does a helper Pod's work. Admission may inject others.
const Container = "quorate"

// Result is how a container of a helper Pod has exited.
type Result struct {
	*corev1.ContainerStateTerminated
	// Own reports whether the result comes from the operator's own container. Otherwise another container has failed, and
	// keeps the operator's from starting.
	Own bool
	// Restarted reports whether the container has been, or is about to be, started again.
	Restarted bool
}

// Read returns the last result of the Pod's work; nil if there is none yet.
func Read(pod *corev1.Pod) *Result {
	var own *Result
	for _, s := range DecisiveContainerStatuses(pod) {
		r := &Result{
			ContainerStateTerminated: cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated),
			Own:                      s.Name == Container, Restarted: s.State.Terminated == nil,
		}
		switch {
		case r.ContainerStateTerminated == nil:
		case r.ExitCode != 0:
			return r
		case r.Own:
			own = r
		}
	}
	return own
}

// Decode decodes the report that the program has passed to Write or WriteWithFailure.
func (r *Result) Decode(report any) error {
	encoded, _, _ := strings.Cut(r.Message, "\n"+LogPrefix)
	if err := json.Unmarshal([]byte(encoded), report); err != nil {
		return fmt.Errorf("its termination message cannot be parsed: %w", err)
	}
	return nil
}

// DecisiveContainerStatuses returns the statuses of the containers that decide a helper Pod's result. Other containers
// count only while the operator's own has not been created yet: an injected sidecar may crash, or outlive the work,
// without affecting it.
func DecisiveContainerStatuses(pod *corev1.Pod) []corev1.ContainerStatus {
	if own := mainContainerStatus(pod); own.State != (corev1.ContainerState{}) && !AwaitsCreation(own) {
		return []corev1.ContainerStatus{own}
	}
	return slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
}

// AwaitsCreation reports whether the kubelet has not created the container yet, and names no problem with it
// (pkg/kubelet/kubelet_pods.go, convertToAPIContainerStatuses).
func AwaitsCreation(s corev1.ContainerStatus) bool {
	w := s.State.Waiting
	return w != nil && (w.Reason == "PodInitializing" || w.Reason == "ContainerCreating")
}

// MainContainerState returns the current state of Container. It is zero until the kubelet reports one.
func MainContainerState(pod *corev1.Pod) corev1.ContainerState { return mainContainerStatus(pod).State }

func mainContainerStatus(pod *corev1.Pod) corev1.ContainerStatus {
	for _, s := range pod.Status.ContainerStatuses {
		if s.Name == Container {
			return s
		}
	}
	return corev1.ContainerStatus{}
}
