package resources

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Flags are the flags that etcd of the incarnation's version is given, when it is started as start says.
func Flags(c *v1alpha1.EtcdCluster, i state.Incarnation, start state.Start) []string {
	return args(c, i, start)
}

// Given reports whether etcd in the Pod was given exactly these flags, whatever was added to them on the way. Pods of
// former releases have no record of it.
func Given(p state.Pod, flags []string) bool {
	if p.Flags == "" {
		return slices.Equal(p.Args, flags)
	}
	return p.Flags == FlagsHash(flags)
}

// FlagsHash names flags that etcd was given.
func FlagsHash(flags []string) string { return shortHash(strings.Join(flags, "\n")) }

// ChangeMetadata brings the user's labels and annotations of the Pod up to date, and takes off those that were applied
// before and are wanted no more. Keys of others, and the operator's own, stay as they are.
func ChangeMetadata(pod *corev1.Pod, c *v1alpha1.EtcdCluster) {
	applied, desired := pod.Annotations[AnnotationApplied], Applied(c, pod.Annotations[AnnotationVersion])
	a, errA := decode(applied)
	b, errB := decode(desired)
	if errA != nil || errB != nil {
		return
	}
	pod.Labels = edited(pod.Labels, a.metadata().Labels, b.metadata().Labels)
	pod.Annotations = edited(pod.Annotations, a.metadata().Annotations, b.metadata().Annotations)
	pod.Annotations = merged(ownDefaults(c), pod.Annotations)
	setAnnotation(pod, AnnotationApplied, withMetadata(applied, desired))
}

func edited(seen, applied, desired map[string]string) map[string]string {
	out := merged(seen, nil)
	for key := range applied {
		if !ownKey(key) {
			delete(out, key)
		}
	}
	for key, value := range desired {
		if !ownKey(key) {
			out[key] = value
		}
	}
	return out
}

// ownKey reports whether the key of a label or annotation is the operator's. The API refuses most such keys; this is
// also for specs from before it did.
func ownKey(key string) bool {
	prefix, _, _ := strings.Cut(key, "/")
	_, label := objectLabels("", "")[key]
	return label || prefix == "quorate.dev" || strings.HasSuffix(prefix, ".quorate.dev")
}

// ChangeImage gives the running Pod the image of the version, and records which container ran until then: the new one
// runs once another does.
func ChangeImage(pod *corev1.Pod, c *state.Cluster, version string) {
	container := etcdContainer(pod)
	if container == nil {
		return
	}
	before := container.Image
	container.Image = Image(c, version)
	setAnnotation(pod, AnnotationApplied, withImage(pod.Annotations[AnnotationApplied], Applied(c.Object, version)))
	setAnnotation(pod, AnnotationVersion, version)
	if container.Image == before {
		return // another way to write the same, or what a webhook had made of it: the kubelet restarts nothing for it
	}
	recorded := pod.Annotations[AnnotationPatchedContainer]
	setFlag(pod, AnnotationPatchedContainer, false)
	if s := etcdStatus(pod); s != nil && s.State.Running != nil {
		if !strings.HasPrefix(recorded, s.ContainerID+" ") { // else it still runs what it did before the last change
			recorded = s.ContainerID + " " + before
		}
		setAnnotation(pod, AnnotationPatchedContainer, recorded)
	}
}

// patchedContainer is the container that a change of the image ends. None is ended when the image that it runs was
// wanted again before the kubelet had seen another one, which it tells by the generation of its status. Where another
// container runs by then, the kubelet had: that one has the image in between, and is ended.
func patchedContainer(pod *corev1.Pod) string {
	id, image, _ := strings.Cut(pod.Annotations[AnnotationPatchedContainer], " ")
	container, status := etcdContainer(pod), etcdStatus(pod)
	seen := pod.Status.ObservedGeneration > 0 && pod.Status.ObservedGeneration >= pod.Generation
	if container != nil && container.Image == image && seen && status != nil && status.ContainerID == id {
		return ""
	}
	return id
}

// KeepsImage reports whether a Pod whose image was changed has the one that it had: an admission webhook maps both to
// it. No container ends then.
func KeepsImage(before, changed *corev1.Pod) bool {
	old, now := etcdContainer(before), etcdContainer(changed)
	return old != nil && now != nil && old.Image == now.Image
}

// ForgetPatchedContainer takes back the record that a container is about to end.
func ForgetPatchedContainer(pod *corev1.Pod) { setFlag(pod, AnnotationPatchedContainer, false) }

// Requests are the cpu and memory that a member's Pod asks for; where there is a limit alone, that.
func Requests(c *v1alpha1.EtcdCluster) corev1.ResourceList {
	return requested(containerResources(podTemplateSpec(c).Resources))
}

// TemplateHash names a template.
func TemplateHash(applied string) string { return shortHash(applied) }

func etcdContainer(pod *corev1.Pod) *corev1.Container {
	for i := range pod.Spec.Containers {
		if pod.Spec.Containers[i].Name == EtcdContainer {
			return &pod.Spec.Containers[i]
		}
	}
	return nil
}

// readChange fills in what became of changes in place.
func readChange(pod *corev1.Pod, p *state.Pod) {
	container := etcdContainer(pod)
	if container == nil {
		return
	}
	p.Args, p.Flags = container.Args, pod.Annotations[AnnotationFlags]
	p.Image = container.Image
	p.ImageRefused = pod.Annotations[AnnotationImageRefused]
	readResize(pod, container, p)
}
