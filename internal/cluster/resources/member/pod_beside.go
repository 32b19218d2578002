package member

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// A member's Pod has one container. Others come from admission: etcd starts after the init containers, and clients
// reach it when all containers are ready.

const (
	// ReasonPodInitializing is what kubelets report of every container that is yet to be created where there are init
	// containers, and ReasonContainerCreating where there are none (pkg/kubelet/kubelet_pods.go,
	// convertToAPIContainerStatuses).
	ReasonPodInitializing = "PodInitializing"
	// ReasonContainerCreating is why a container waits before its first start.
	ReasonContainerCreating = "ContainerCreating"
	// gatesNotReady is why a Pod is not ready although all its containers are (pkg/kubelet/status/generate.go).
	gatesNotReady = "ReadinessGatesNotReady"
)

// initializing says which init container etcd is waiting for, and why. One that has not been created yet is reported as
// if there were none.
func initializing(pod *corev1.Pod) string {
	for _, c := range pod.Spec.InitContainers {
		s := statusOf(pod.Status.InitContainerStatuses, c.Name)
		switch {
		case s == nil:
			return ReasonContainerCreating
		case sidecar(c) && ptr.Deref(s.Started, false), !sidecar(c) && s.Ready:
		case s.State.Waiting != nil && s.State.Waiting.Reason == ReasonPodInitializing && LastExit(s) == nil:
			return ReasonContainerCreating
		default:
			return "init container " + DescribeContainer(*s)
		}
	}
	return ReasonContainerCreating
}

// findReadinessBlocker says what, other than etcd, keeps the Pod from being ready: containers, or else readiness gates.
// It is empty if nothing does.
func findReadinessBlocker(pod *corev1.Pod) string {
	statuses := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
	ends := func(c corev1.Container) bool { return !sidecar(c) }
	staying := slices.DeleteFunc(slices.Clone(pod.Spec.InitContainers), ends)
	var waiting []string
	for _, c := range append(staying, pod.Spec.Containers...) {
		if s := statusOf(statuses, c.Name); s != nil && !s.Ready && c.Name != EtcdContainer {
			waiting = append(waiting, "container "+DescribeContainer(*s))
		}
	}
	for _, cond := range pod.Status.Conditions {
		if cond.Type == corev1.PodReady && cond.Status != corev1.ConditionTrue && cond.Reason == gatesNotReady {
			waiting = append(waiting, cond.Message)
		}
	}
	return strings.Join(waiting, ", ")
}

// DescribeContainer names a failing container, and gives the reason that Kubernetes reports.
func DescribeContainer(s corev1.ContainerStatus) string {
	switch {
	case s.State.Waiting != nil:
		return s.Name + ": " + ReasonAndMessage(s.State.Waiting.Reason, s.State.Waiting.Message)
	case s.State.Terminated != nil:
		return fmt.Sprintf("%s: %s, exit code %d", s.Name, s.State.Terminated.Reason, s.State.Terminated.ExitCode)
	default:
		return s.Name + ": running but not ready"
	}
}

// sidecar reports whether an init container runs for the whole life of its Pod.
func sidecar(c corev1.Container) bool {
	return ptr.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways
}

func statusOf(list []corev1.ContainerStatus, name string) *corev1.ContainerStatus {
	for i := range list {
		if list[i].Name == name {
			return &list[i]
		}
	}
	return nil
}
