package reasons

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// ofImage reports a container that waits for its image; nil if it does not.
func ofImage(pod *corev1.Pod, s corev1.ContainerStatus) *Problem {
	w := s.State.Waiting
	if w == nil {
		return nil
	}
	image := wantedImage(pod, s)
	switch w.Reason {
	case "InvalidImageName":
		return notFound(hasEtcdImage(pod, s.Name), image)
	case "ErrImageNeverPull":
		return new(ImageNeverPulled.About(image))
	case "ErrImagePull", "ImagePullBackOff", "ImageInspectError":
		return ofPull(hasEtcdImage(pod, s.Name), image, w.Message)
	case "CrashLoopBackOff":
		// The kubelet also reports this between pulls, for a container that it stopped itself to change the image.
		if ranAnother(s, image) {
			return notPulledYet(image)
		}
	}
	return nil
}

// wantedImage is the image in the Pod's spec. After an in-place change, the container status still names the old one.
func wantedImage(pod *corev1.Pod, s corev1.ContainerStatus) string {
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if c.Name == s.Name && c.Image != "" {
			return c.Image
		}
	}
	return s.Image
}

// ranAnother reports whether the last container ran another image than the wanted one. A runtime may report an image
// under another name, so a different name alone is no proof: the container must have shut down cleanly, too.
func ranAnother(s corev1.ContainerStatus, wanted string) bool {
	const sigterm = 128 + 15
	last := s.LastTerminationState.Terminated
	if last == nil || s.Image == "" || strings.HasSuffix(s.Image, wanted) {
		return false
	}
	had, wants := tag(s.Image), tag(wanted)
	return last.ExitCode == 0 || last.ExitCode == sigterm || (had != "" && wants != "" && had != wants)
}

// tag of an image reference; empty if it has none, or is pinned to a digest.
func tag(image string) string {
	if strings.Contains(image, "sha256:") {
		return ""
	}
	_, tag, _ := strings.Cut(image[strings.LastIndex(image, "/")+1:], ":")
	return tag
}

// ofPull classifies a failed pull by the wording of containerd, CRI-O and the registries.
func ofPull(etcd bool, image, message string) *Problem {
	says := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(strings.ToLower(message), w) })
	}
	switch {
	case says("authorization failed", "unauthorized", "access denied", "access to the resource is denied", "403 forbidden",
		"authentication required", "no basic auth"):
		return new(ImageDenied.About(image))
	case says(": not found", "manifest unknown", "name unknown", "manifest_unknown", "name_unknown"):
		return notFound(etcd, image)
	case !says(": "): // a back-off message without the error of the last pull
		return notPulledYet(image)
	default:
		return new(ImageNotPulled.With(image + " cannot be pulled: " + oneLine(rootCause(message))).About(image))
	}
}

func notPulledYet(image string) *Problem {
	p := ImageNotPulled.With(image + " has not been pulled yet").About(image)
	p.Vague = true
	return &p
}

// hasEtcdImage reports whether the container is a member's, or one into which the operator installs its own program.
func hasEtcdImage(pod *corev1.Pod, container string) bool {
	const installer = "install"
	return container == etcdContainer || (container != installer &&
		slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == installer }))
}

func notFound(etcd bool, image string) *Problem {
	if etcd {
		return new(ImageNotFound.About(image))
	}
	return new(OperatorImageNotFound.About(image))
}

// rootCause is the end of a wrapped error. What precedes it differs between a pull and its back-off.
func rootCause(message string) string {
	parts := strings.Split(message, ": ")
	return strings.Join(parts[max(0, len(parts)-2):], ": ")
}

// AboutImage reports whether a problem with this reason has an image as its subject.
func AboutImage(reason string) bool {
	return reason == ImageNotFound.Reason || reason == ImageDenied.Reason || reason == ImageNotPulled.Reason
}
