package reasons

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/podresult"
)

const (
	// etcdContainer is the container that runs spec.image.
	etcdContainer = "etcd"
	// VolumeCheckContainer runs before a new member whose volume may have been used before.
	VolumeCheckContainer = "check-volume"
	noVolumeToBind       = "didn't find available persistent volumes to bind"
	unboundPVC           = "unbound immediate PersistentVolumeClaims"
	// clusterLabel is metadata.LabelCluster, whose package imports this one.
	clusterLabel = "quorate.dev/cluster"
)

// OfPod returns what keeps a Pod from running, according to the Pod's status; nil if it shows no problem. The
// containers of an evicted Pod look as if they had crashed, so only WhyEvicted describes it.
func OfPod(pod *corev1.Pod) *Problem {
	if pod.DeletionTimestamp != nil || PodReady(pod) || WhyEvicted(pod) != "" {
		return nil
	}
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if p := ofContainer(pod, s); p != nil {
			return p
		}
	}
	for _, cond := range pod.Status.Conditions {
		if cond.Type == corev1.PodScheduled {
			return ofScheduling(pod, cond)
		}
	}
	return nil
}

// PodReady reports whether the Pod's Ready condition is True.
func PodReady(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// ofContainer reads the kubelet's status of a container (kubelet pkg/kubelet/images/types.go, kuberuntime).
func ofContainer(pod *corev1.Pod, s corev1.ContainerStatus) *Problem {
	if p := ofImage(pod, s); p != nil {
		return p
	}
	if p := ofMemory(pod, s); p != nil {
		return p
	}
	if p := ofUnwritable(pod, s); p != nil {
		return p
	}
	if exit := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated); s.Name == VolumeCheckContainer &&
		exit != nil && exit.ExitCode == podresult.ExitRefused {
		return new(VolumeNotEmpty.With(oneLine(exit.Message)))
	}
	w := s.State.Waiting
	if w == nil {
		return ofExit(pod, s)
	}
	switch w.Reason {
	case "CreateContainerConfigError", "CreateContainerError", "RunContainerError":
		if missing := missingObject.FindStringSubmatch(w.Message); missing != nil {
			return objectNotFound(missing)
		}
		return since(pod.CreationTimestamp.Time, ofUncreatedContainer(pod, s.Name, oneLine(w.Message)))
	case "CrashLoopBackOff":
		return ofCrash(pod, s.Name, s.LastTerminationState.Terminated)
	default:
		return nil
	}
}

// ofExit reports an etcd that has failed again. Recent kubelets show it as terminated during most of the back-off.
func ofExit(pod *corev1.Pod, s corev1.ContainerStatus) *Problem {
	exit, before := s.State.Terminated, s.LastTerminationState.Terminated
	if s.Name != etcdContainer || exit == nil || before == nil || exit.ExitCode == 0 ||
		exit.ExitCode != before.ExitCode || lastError(exit.Message) == "" {
		return nil
	}
	return ofCrash(pod, s.Name, exit)
}

// ofCrash reports a container that keeps crashing, and quotes its last error.
func ofCrash(pod *corev1.Pod, container string, exit *corev1.ContainerStateTerminated) *Problem {
	if StoppedByReboot(exit) {
		return nil
	}
	if exit != nil && container == etcdContainer && flagError.MatchString(lastError(exit.Message)) {
		return since(notReadySince(pod), FlagRejected.With(lastError(exit.Message)))
	}
	detail := container + " keeps crashing"
	if exit != nil && lastError(exit.Message) != "" {
		detail += ": " + lastError(exit.Message)
	}
	logs := fmt.Sprintf("-n %s logs %s -c %s --previous", pod.Namespace, pod.Name, container)
	if cluster := pod.Labels[clusterLabel]; cluster != "" && container == etcdContainer {
		// This names no member, so that status.waits lists members with the same error together.
		logs = fmt.Sprintf("quorate logs %s -n %s --previous", cluster, pod.Namespace)
	}
	return since(notReadySince(pod), CrashLoop.variant(CrashLoop.Message, CrashLoop.Action.With(logs)).With(detail))
}

// missingObject matches how the kubelet, the API server and the scheduler report a missing object that a Pod needs.
var missingObject = regexp.MustCompile(`(?i)\b(secret|configmap|serviceaccount|priorityclass|runtimeclass)s?` +
	`(?:\.[\w.]+)?(?: with name)? "?([\w.-]+(?:/[\w.-]+)?)"? (?:not|was) found`)

// kinds has the kind of each such object, and the field that refers to it if there is only one.
var kinds = map[string][2]string{
	"secret": {"Secret"}, "configmap": {"ConfigMap"}, "serviceaccount": {"ServiceAccount"},
	"priorityclass": {"PriorityClass", "priorityClassName"}, "runtimeclass": {"RuntimeClass", "runtimeClassName"},
}

func objectNotFound(found []string) *Problem {
	kind := kinds[strings.ToLower(found[1])]
	p := ObjectNotFound.With(fmt.Sprintf("%s %s does not exist", kind[0], found[2])).About(found[2])
	if kind[1] != "" {
		p.Action = CreateOrCorrectPodField.With(kind[1])
	}
	return &p
}

// ofMemory reports a container that was OOM-killed and has not been ready since.
func ofMemory(pod *corev1.Pod, s corev1.ContainerStatus) *Problem {
	ended := s.State.Terminated
	if ended == nil {
		ended = s.LastTerminationState.Terminated
	}
	if ended == nil || ended.Reason != OOMKilled {
		return nil
	}
	return since(ended.FinishedAt.Time, OOMKill(MemoryOf(pod, s.Name).Limit))
}

// ofScheduling reads the scheduler's message (kube-scheduler framework/types.go, FitError, and the plugins).
func ofScheduling(pod *corev1.Pod, cond corev1.PodCondition) *Problem {
	if cond.Status == corev1.ConditionTrue || strings.Contains(cond.Message, "PersistentVolumeClaim") ||
		strings.Contains(cond.Message, "persistentvolumeclaim") || AwaitsProvisioner(cond.Message) {
		return nil // the PVC has the more exact cause
	}
	about := cond.Message
	if _, why, found := strings.Cut(about, "nodes are available: "); found {
		about, _, _ = strings.Cut(why, ". ")
	}
	cause, began := Unschedulable, cond.LastTransitionTime.Time
	if began.IsZero() {
		began = pod.CreationTimestamp.Time
	}
	switch {
	case strings.Contains(about, "Insufficient "), strings.Contains(about, "Too many pods"):
		cause = NoRoom
	case strings.Contains(about, noVolumeToBind):
		cause = NoNodeHasVolume
	case strings.Contains(about, "affinity"), strings.Contains(about, "taint"), strings.Contains(about, "unschedulable"),
		strings.Contains(about, "topology spread"):
		cause = NoNodeAdmits
	}
	return since(began, cause.With(oneLine(about)))
}

// LacksVolume reports whether the scheduler's message says that there is no volume for the Pod's PVC (kube-scheduler
// plugins/volumebinding).
func LacksVolume(message string) bool {
	return strings.Contains(message, noVolumeToBind) ||
		strings.Contains(message, "did not have enough free storage") ||
		strings.Contains(message, unboundPVC)
}

// AwaitsProvisioner reports whether the scheduler's message says only that a volume has not been provisioned. Either
// the scheduler does not look for a node before that, or it has chosen one and given up waiting, after ten minutes.
func AwaitsProvisioner(message string) bool {
	return strings.Contains(message, unboundPVC) || strings.Contains(message, `PreBind plugin "VolumeBinding"`)
}

func since(began time.Time, p Problem) *Problem {
	p.Since = began
	return &p
}

func notReadySince(pod *corev1.Pod) time.Time {
	for _, cond := range pod.Status.Conditions {
		if cond.Type == corev1.PodReady {
			return cond.LastTransitionTime.Time
		}
	}
	return pod.CreationTimestamp.Time
}
