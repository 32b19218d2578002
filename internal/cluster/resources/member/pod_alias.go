package member

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Earlier releases restarted a new member once, by giving its image another name. Such Pods may still be running.

// originalImage is the image of etcd, by the name that it had before that restart.
func originalImage(pod *corev1.Pod, etcd *corev1.Container) string {
	return cmp.Or(pod.Annotations[metadata.AnnotationOriginalImage], etcd.Image)
}

// stoppedForAlias reports whether the last exit was caused by that restart. etcd handles SIGTERM only once it
// serves, so its exit code is the same as after a crash.
func stoppedForAlias(pod *corev1.Pod, status *corev1.ContainerStatus) bool {
	t := cmp.Or(status.State.Terminated, status.LastTerminationState.Terminated)
	return t != nil && t.ContainerID != "" && pod.Annotations[metadata.AnnotationStoppedLearner] == t.ContainerID
}

// readAlias lets the image count as unchanged once that restart is over.
func readAlias(pod *corev1.Pod, p *state.Pod) {
	if pod.Annotations[metadata.AnnotationOriginalImage] != "" && p.Running && p.ContainerID != p.PatchedContainer {
		p.PatchedContainer = ""
	}
}
