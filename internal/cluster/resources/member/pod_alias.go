package member

import (
	"cmp"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// imageAlias is another name for the image that etcd runs from, which its node has without a pull: with the digest
// that the kubelet reports, or without the tag if the image has a digest already. Changing the image is the only way
// to restart one container through the Kubernetes API. It is empty if there is no such name, or if the Pod's image has
// been changed before.
func imageAlias(pod *corev1.Pod) string {
	container, status := etcdContainer(pod), etcdStatus(pod)
	if container == nil || status == nil || status.State.Running == nil ||
		container.ImagePullPolicy == corev1.PullAlways ||
		cmp.Or(pod.Annotations[metadata.AnnotationStoppedLearner], pod.Annotations[metadata.AnnotationPatchedContainer],
			pod.Annotations[metadata.AnnotationImageRefused]) != "" {
		return ""
	}
	repository := repositoryOf(container.Image)
	if tagged, digest, pinned := strings.Cut(container.Image, "@"); pinned {
		if tagged == repository {
			return ""
		}
		return repository + "@" + digest
	}
	// The runtime completes short names, and an image that was imported instead of pulled has no digest.
	pulledFrom, digest, pulled := strings.Cut(status.ImageID, "@")
	if !pulled || !strings.HasSuffix("/"+pulledFrom, "/"+repository) {
		return ""
	}
	return container.Image + "@" + digest
}

// RestartWithAlias restarts etcd in its Pod by giving its image another name; see state.Pod.ImageAlias.
func RestartWithAlias(pod *corev1.Pod, alias string) {
	container, status := etcdContainer(pod), etcdStatus(pod)
	if container == nil || status == nil {
		return
	}
	metadata.SetAnnotation(pod, metadata.AnnotationOriginalImage, container.Image)
	metadata.SetAnnotation(pod, metadata.AnnotationPatchedContainer, status.ContainerID+" "+container.Image)
	metadata.SetAnnotation(pod, metadata.AnnotationStoppedLearner, status.ContainerID)
	container.Image = alias
}

// originalImage is the image of etcd, by the name that it had before RestartWithAlias.
func originalImage(pod *corev1.Pod, etcd *corev1.Container) string {
	return cmp.Or(pod.Annotations[metadata.AnnotationOriginalImage], etcd.Image)
}

// stoppedForAlias reports whether the last exit was caused by RestartWithAlias. etcd handles SIGTERM only once it
// serves, so its exit code is the same as after a crash.
func stoppedForAlias(pod *corev1.Pod, status *corev1.ContainerStatus) bool {
	t := cmp.Or(status.State.Terminated, status.LastTerminationState.Terminated)
	return t != nil && t.ContainerID != "" && pod.Annotations[metadata.AnnotationStoppedLearner] == t.ContainerID
}

// readAlias fills in whether the Pod can be restarted with an alias. Once that is over, its image counts as unchanged.
func readAlias(pod *corev1.Pod, p *state.Pod) {
	p.ImageAlias = imageAlias(pod)
	if pod.Annotations[metadata.AnnotationOriginalImage] != "" && p.Running && p.ContainerID != p.PatchedContainer {
		p.PatchedContainer = ""
	}
}
