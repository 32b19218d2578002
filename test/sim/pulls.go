package sim

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
)

// pullPhase is how many seconds a kubelet shows each state of a failing pull.
const pullPhase = 4

// reportFailedPull cycles through the states that a real kubelet shows for an image that does not exist. Only one of
// them has the cause. After an in-place change, all of them name the old image, and one looks like a crash.
func (k *kube) reportFailedPull(c *container, cs *corev1.ContainerStatus) {
	waiting := &corev1.ContainerStateWaiting{
		Reason: "ImagePullBackOff", Message: fmt.Sprintf("Back-off pulling image %q", c.image),
	}
	changed := c.ran != "" && c.ran != c.image && c.last != nil
	switch phase := k.world.now.Unix() / pullPhase % 3; {
	case phase == 0:
		waiting.Reason, waiting.Message = "ErrImagePull", "failed to resolve reference: "+c.image+": not found"
	case phase == 1 && changed && c.last.ExitCode == 0:
		waiting.Reason, waiting.Message = "CrashLoopBackOff", "back-off restarting failed container"
	}
	if changed {
		cs.Image = c.ran
	}
	cs.State.Waiting = waiting
}

// awaitsImage reports whether the Pod's status is one of those that reportFailedPull writes.
func awaitsImage(pod *corev1.Pod) bool {
	if len(pod.Status.ContainerStatuses) == 0 || pod.DeletionTimestamp != nil {
		return false
	}
	waiting := pod.Status.ContainerStatuses[0].State.Waiting
	return waiting != nil && waiting.Message != "" && pod.Status.ObservedGeneration == pod.Generation
}
