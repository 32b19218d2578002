package backups

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/reasons"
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

// MayBeOfCluster reports whether members that do not serve would explain the failure.
func (f *Failure) MayBeOfCluster() bool { return !f.Fault.Known() || f.Fault == report.FaultNoEtcd }

// LastFailure returns the Pod's latest failed exit; nil if there is none.
func LastFailure(pod *corev1.Pod) *Failure {
	end := podresult.Read(pod)
	if end == nil || end.ExitCode == 0 || pod.DeletionTimestamp != nil ||
		(reasons.StoppedByReboot(end.ContainerStateTerminated) && pod.Status.Phase != corev1.PodFailed) {
		return nil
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

// Later returns the later of two failures, either of which may be nil.
func Later(a, b *Failure) *Failure {
	if a == nil || (b != nil && b.At.After(a.At)) {
		return b
	}
	return a
}
