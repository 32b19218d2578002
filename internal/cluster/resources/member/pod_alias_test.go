package member

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/spectest"
)

// The restart of a new member by an earlier release does not count as a crash.
func TestParsePod_RestartedLearner(t *testing.T) {
	pod := runningPod(spectest.Cluster())
	status, container := &pod.Status.ContainerStatuses[0], &pod.Spec.Containers[0]
	pod.Annotations["quorate.dev/original-image"] = container.Image
	pod.Annotations["quorate.dev/patched-container"] = status.ContainerID + " " + container.Image
	pod.Annotations["quorate.dev/stopped-learner"] = status.ContainerID
	container.Image += "@sha256:a"
	if p, err := ParsePod("demo", pod); err != nil || p.PatchedContainer != p.ContainerID {
		t.Fatalf("before the kubelet acts: patched container %q, %v", p.PatchedContainer, err)
	}
	for exited, crashed := range map[string]bool{"containerd://1": false, "containerd://2": true} {
		status.ContainerID = "containerd://3"
		status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ContainerID: exited, ExitCode: 2}
		if p, err := ParsePod("demo", pod); err != nil || (p.LastExit != nil) != crashed || p.PatchedContainer != "" {
			t.Errorf("after the exit of %s: last exit %+v, patched %q, %v", exited, p.LastExit, p.PatchedContainer, err)
		}
	}
}
