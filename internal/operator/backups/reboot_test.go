package backups

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// An image for another CPU architecture exits with the same code.
func TestLastFailure_RebootIsNoCrash(t *testing.T) {
	for reason, crashed := range map[string]bool{"Unknown": false, "Error": true} {
		pod := &corev1.Pod{Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{
			Name:                 jobs.ArchiveContainer,
			State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
			LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 255, Reason: reason}},
		}}}}
		if f, p := LastFailure(pod), reasons.OfPod(pod); (f != nil) != crashed || (p != nil) != crashed {
			t.Errorf("%s: the failure is %v, and the problem is %v", reason, f, p)
		}
		if pod.Status.Phase = corev1.PodFailed; LastFailure(pod) == nil {
			t.Errorf("%s: a Pod that will not restart has no failure", reason)
		}
	}
}
