package reasons

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// etcdContainer is the one that spec.image is about.
const etcdContainer = "etcd"

// OfPod tells what keeps a Pod from running, as far as Kubernetes says it in the Pod's status; nil when nothing does.
func OfPod(pod *corev1.Pod) *Trouble {
	if pod.DeletionTimestamp != nil || podReady(pod) {
		return nil
	}
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if t := ofContainer(pod, s); t != nil {
			return t
		}
	}
	for _, cond := range pod.Status.Conditions {
		if cond.Type == corev1.PodScheduled {
			return ofScheduling(pod, cond)
		}
	}
	return nil
}

func podReady(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// ofContainer reads what the kubelet says of a container (kubelet pkg/kubelet/images/types.go, kuberuntime).
func ofContainer(pod *corev1.Pod, s corev1.ContainerStatus) *Trouble {
	if t := ofMemory(pod, s); t != nil {
		return t
	}
	w := s.State.Waiting
	if w == nil {
		return nil
	}
	switch w.Reason {
	case "InvalidImageName":
		return notFound(s)
	case "ErrImageNeverPull":
		return &Trouble{Cause: ImageNeverPulled, About: s.Image}
	case "ErrImagePull", "ImagePullBackOff", "ImageInspectError":
		return ofPull(s, w.Message)
	case "CreateContainerConfigError", "CreateContainerError", "RunContainerError":
		if missing := missingObject.FindStringSubmatch(w.Message); missing != nil {
			return objectNotFound(missing)
		}
		return &Trouble{Cause: PodNotStarting, About: short(w.Message, maxWords), Since: pod.CreationTimestamp.Time}
	case "CrashLoopBackOff":
		return ofCrash(pod, s)
	default:
		return nil
	}
}

// ofCrash tells why a container ends again and again. Our own programs say in a sentence why, and etcd logs JSON.
func ofCrash(pod *corev1.Pod, s corev1.ContainerStatus) *Trouble {
	t := &Trouble{Cause: CrashLoop, About: s.Name + " ends again and again", Since: notReadySince(pod)}
	if ended := s.LastTerminationState.Terminated; ended != nil && ended.Message != "" &&
		!strings.Contains(ended.Message, "{") {
		t.About += ": " + short(ended.Message, maxWords)
	}
	return t
}

// missingObject is how the kubelet, the API server and the scheduler name an object that a Pod needs.
var missingObject = regexp.MustCompile(`(?i)\b(secret|configmap|serviceaccount|priorityclass|runtimeclass)s?` +
	`(?:\.[\w.]+)?(?: with name)? "?([\w.-]+(?:/[\w.-]+)?)"? (?:not|was) found`)

// kinds has how people write such an object, and the field that names it; empty when several do.
var kinds = map[string][2]string{
	"secret": {"Secret"}, "configmap": {"ConfigMap"}, "serviceaccount": {"ServiceAccount"},
	"priorityclass": {"PriorityClass", "priorityClassName"}, "runtimeclass": {"RuntimeClass", "runtimeClassName"},
}

func objectNotFound(found []string) *Trouble {
	kind := kinds[strings.ToLower(found[1])]
	t := &Trouble{Cause: ObjectNotFound, About: fmt.Sprintf("%s %s does not exist", kind[0], found[2])}
	if kind[1] != "" {
		t.Do = "Create it, or correct spec.podTemplate.spec." + kind[1]
	}
	return t
}

// ofMemory tells that a container was killed for memory, and does not serve since.
func ofMemory(pod *corev1.Pod, s corev1.ContainerStatus) *Trouble {
	ended := s.State.Terminated
	if ended == nil {
		ended = s.LastTerminationState.Terminated
	}
	if ended == nil || ended.Reason != "OOMKilled" {
		return nil
	}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if limit, limited := c.Resources.Limits[corev1.ResourceMemory]; c.Name == s.Name && limited {
			double := limit.DeepCopy()
			double.Add(limit)
			return &Trouble{Cause: OutOfMemory, About: limit.String(), Do: "Set " + memoryLimit + " to " + double.String() +
				" or more", Since: ended.FinishedAt.Time}
		}
	}
	return &Trouble{Cause: NodeOutOfMemory, Since: ended.FinishedAt.Time}
}

const memoryLimit = "spec.podTemplate.spec.resources.limits.memory"

// ofPull tells why an image is not there, in the words of containerd, CRI-O and the registries.
func ofPull(s corev1.ContainerStatus, message string) *Trouble {
	says := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(strings.ToLower(message), w) })
	}
	switch {
	case says("authorization failed", "unauthorized", "access denied", "access to the resource is denied", "403 forbidden",
		"authentication required", "no basic auth"):
		return &Trouble{Cause: ImageDenied, About: s.Image}
	case says(": not found", "manifest unknown", "name unknown", "manifest_unknown", "name_unknown"):
		return notFound(s)
	default:
		return &Trouble{Cause: ImageNotPulled, About: s.Image + " cannot be pulled: " + short(lastWords(message), maxWords)}
	}
}

func notFound(s corev1.ContainerStatus) *Trouble {
	if s.Name == etcdContainer {
		return &Trouble{Cause: ImageNotFound, About: s.Image}
	}
	return &Trouble{Cause: OperatorImageNotFound, About: s.Image}
}

// lastWords of an error are its cause: what comes before says who passed it on.
func lastWords(message string) string {
	parts := strings.Split(message, ": ")
	return strings.Join(parts[max(0, len(parts)-2):], ": ")
}

// ofScheduling reads what the scheduler says (kube-scheduler framework/types.go, FitError, and the plugins).
func ofScheduling(pod *corev1.Pod, cond corev1.PodCondition) *Trouble {
	if cond.Status == corev1.ConditionTrue || strings.Contains(cond.Message, "PersistentVolumeClaim") ||
		strings.Contains(cond.Message, "persistentvolumeclaim") {
		return nil // the claim itself says more
	}
	about := cond.Message
	if _, why, found := strings.Cut(about, "nodes are available: "); found {
		about, _, _ = strings.Cut(why, ". ")
	}
	t := &Trouble{Cause: Unschedulable, About: short(about, maxWords), Since: cond.LastTransitionTime.Time}
	if t.Since.IsZero() {
		t.Since = pod.CreationTimestamp.Time
	}
	switch {
	case strings.Contains(about, "Insufficient "), strings.Contains(about, "Too many pods"):
		t.Cause = NoRoom
	case strings.Contains(about, "affinity"), strings.Contains(about, "taint"), strings.Contains(about, "unschedulable"),
		strings.Contains(about, "topology spread"):
		t.Cause = NoNodeAdmits
	}
	return t
}

func notReadySince(pod *corev1.Pod) time.Time {
	for _, cond := range pod.Status.Conditions {
		if cond.Type == corev1.PodReady {
			return cond.LastTransitionTime.Time
		}
	}
	return pod.CreationTimestamp.Time
}
