package jobs

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// killed is the exit code after SIGKILL, which the kernel sends to a process that exceeds its memory limit.
const killed = 137

// parseHelper reads what all helper Pods have in common, and decodes the report of one that has succeeded. It also
// returns the result of one whose program has reported an error.
func parseHelper(pod *corev1.Pod, report any) (h state.HelperPod, succeeded bool, failed *podresult.Result) {
	h = state.HelperPod{
		Pod: pod.Name, UID: pod.UID, Terminating: pod.DeletionTimestamp != nil, Waiting: member.PodWaiting(pod),
		Spec: HelperSpec(pod), Created: pod.CreationTimestamp.Time, Finished: member.IsFinished(pod), Problem: problemOf(pod),
	}
	r := podresult.Read(pod)
	var unreadable error
	if r != nil && r.ExitCode == 0 {
		if unreadable = r.Decode(report); unreadable == nil {
			h.Ended = r.FinishedAt.Time
			return h, true, nil
		}
	}
	switch {
	case pod.Status.Reason == "Evicted": // the exit code only shows that it was stopped
		h.Evicted = true
	case r == nil:
		describeWait(&h, pod)
	case unreadable != nil:
		h.Waiting = unreadable.Error()
	case r.ExitCode == killed:
		h.Waiting = "it was killed, probably because it ran out of memory"
	case strings.Contains(r.Message, "exec format error"):
		h.Waiting = "its image does not match the node's CPU architecture: deploy the operator with a multi-arch image " +
			"(README, Install)"
	default:
		h.Waiting, failed = "it failed: "+r.Message, r
	}
	return h, false, failed
}

// describeWait says why a helper Pod without a result has not started, if its containers show that.
func describeWait(h *state.HelperPod, pod *corev1.Pod) {
	for i, status := range podresult.DecisiveContainerStatuses(pod) {
		switch w := status.State.Waiting; {
		case w == nil, w.Reason == "":
		case !podresult.AwaitsCreation(status):
			h.Waiting, h.Uncreated = "container "+member.DescribeContainer(status), false
		case i == 0: // a Secret that it mounts may not exist, which no status says
			h.Waiting, h.Uncreated = "its containers are not created yet", true
		}
	}
}

func problemOf(pod *corev1.Pod) *reasons.Problem {
	return reasons.ForHelper(reasons.OfPod(pod), pod.Labels[metadata.LabelCluster])
}
