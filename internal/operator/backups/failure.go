package backups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// Failure is an error of the backup program.
type Failure struct {
	Message string
	Fault   report.Fault
	// At is when the program exited; zero if it still runs.
	At time.Time
	// Pod is where it ran. It may be nil.
	Pod *corev1.Pod
	// OOMLimit stands in for the status of a Pod that is gone: the memory limit at which it was killed, if it was.
	OOMLimit *int64
}

func (f *Failure) isFullVolume() bool { return f != nil && f.Fault == report.FaultVolumeFull }

// LastFailure returns the Pod's latest failed exit; nil if there is none.
func LastFailure(pod *corev1.Pod) *Failure {
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		end := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)
		if end == nil || end.ExitCode == 0 || pod.DeletionTimestamp != nil || isSidecar(pod, s.Name) ||
			(reasons.StoppedByReboot(end) && pod.Status.Phase != corev1.PodFailed) {
			continue
		}
		message := podresult.ParseFailure(end.Message).Message
		if pod.Status.Message != "" && pod.Spec.ActiveDeadlineSeconds == nil { // it explains an eviction
			message = strings.TrimSpace(pod.Status.Message)
		}
		return &Failure{
			Message: cmp.Or(message, fmt.Sprint("it exited with code ", end.ExitCode)),
			Fault:   report.Fault(end.ExitCode), At: end.FinishedAt.Time, Pod: pod,
		}
	}
	return nil
}

// isSidecar reports whether the container was injected to run next to the operator's, whose work it does not decide.
func isSidecar(pod *corev1.Pod, name string) bool {
	own := ownState(pod)
	return name != jobs.ArchiveContainer && (own.Running != nil || own.Terminated != nil)
}

// Later returns the later of two failures, either of which may be nil.
func Later(a, b *Failure) *Failure {
	if a == nil || (b != nil && b.At.After(a.At)) {
		return b
	}
	return a
}
