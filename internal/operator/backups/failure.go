// Package backups has what the controllers of EtcdArchives and EtcdBackups share: the settings of their Pods, and the
// causes for which those are rejected or fail.
package backups

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/diagnosis"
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
}

// LastFailure returns the Pod's latest failed exit; nil if there is none.
func LastFailure(pod *corev1.Pod) *Failure {
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		end := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)
		if end == nil || end.ExitCode == 0 || pod.DeletionTimestamp != nil || isSidecar(pod, s.Name) ||
			(reasons.StoppedByReboot(end) && pod.Status.Phase != corev1.PodFailed) {
			continue
		}
		lines := strings.TrimSpace(end.Message)
		if pod.Status.Message != "" && pod.Spec.ActiveDeadlineSeconds == nil { // it explains an eviction
			lines = strings.TrimSpace(pod.Status.Message)
		}
		if i := strings.LastIndex(lines, errorPrefix); i >= 0 {
			lines = lines[i+len(errorPrefix):]
		}
		return &Failure{
			Message: cmp.Or(lines, fmt.Sprint("it exited with code ", end.ExitCode)),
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

// errorPrefix separates the program's error from the log lines before it.
const errorPrefix = "quorate-archive: "

// Later returns the later of two failures, either of which may be nil.
func Later(a, b *Failure) *Failure {
	if a == nil || (b != nil && b.At.After(a.At)) {
		return b
	}
	return a
}

// Destination is what the advice needs to know about an archive.
type Destination struct {
	Archive *v1alpha1.EtcdArchive
	// Size is the size of its PVC; zero if that is unknown.
	Size resource.Quantity
}

// ReadDestination reads the size of the archive's PVC if the failure needs it. The failure may be nil.
func ReadDestination(ctx context.Context, live client.Reader, a *v1alpha1.EtcdArchive, f *Failure) Destination {
	d, pvc := Destination{Archive: a}, &corev1.PersistentVolumeClaim{}
	if f != nil && f.Fault == report.FaultVolumeFull && d.claim() != "" &&
		live.Get(ctx, client.ObjectKey{Namespace: a.Namespace, Name: d.claim()}, pvc) == nil {
		d.Size = cmp.Or(pvc.Status.Capacity[corev1.ResourceStorage], pvc.Spec.Resources.Requests[corev1.ResourceStorage])
	}
	return d
}

func (d Destination) claim() string {
	if v := d.Archive.Spec.Destination.Volume; v != nil {
		return v.ClaimName
	}
	return ""
}

// Problem explains a failure under a condition's reason. The action depends on the cause. If that is unknown, the
// message quotes the error, and the reason's general action applies.
func (d Destination) Problem(reason string, f Failure) reasons.Problem {
	cause, quote := reasons.Of(reason), f.Message
	if p := outOfMemory(f.Pod); p != nil {
		p.Reason = reason
		return diagnosis.WithOrigin(*p, d.Archive.Spec.ClusterName)
	}
	switch f.Fault {
	case report.FaultVolumeFull: // the error has the random name of a temporary file
		return cause.With("PVC " + d.claim() + " is full").About(d.claim()).Do(d.expansion()).Within(0)
	case report.FaultNotWritable:
		return cause.With(fmt.Sprintf("PVC %s is not writable for %s", d.claim(), userOf(f.Pod))).About(d.claim()).
			Do(reasons.MakeBackupVolumeWritable).Within(0)
	case report.FaultRefused, report.FaultNoIdentity, report.FaultDenied:
		return cause.With(quote).Do(d.correctAccess(f))
	case report.FaultKey:
		return cause.With(quote).Do(AddKey(d.Archive))
	case report.FaultUnreachable:
		return cause.With(quote).Do(reasons.MakeStorageReachable)
	case report.FaultNoEtcd:
		return cause.With(quote).Do(reasons.AllowBackupPodToCluster.With(d.Archive.Spec.ClusterName))
	case report.FaultNodeFull:
		return cause.With("the disk of the Pod's node is full").Do(reasons.FreeNodeDisk)
	default:
		return cause.With(quote)
	}
}

// correctAccess names the Secret or the ServiceAccount, whichever the credentials come from. A denied request may have
// nothing to do with them.
func (d Destination) correctAccess(f Failure) reasons.Action {
	a := d.Archive
	account := ptr.Deref(a.Spec.ServiceAccountName, ptr.Deref(f.Pod, corev1.Pod{}).Spec.ServiceAccountName)
	switch identity := jobs.UsesWorkloadIdentity(a.Spec.Destination); {
	case f.Fault == report.FaultDenied && identity:
		return reasons.FixQuoted.And(reasons.CheckIdentityPermissions.With(cmp.Or(account, "default")))
	case f.Fault == report.FaultDenied:
		return reasons.FixQuoted
	case identity:
		return reasons.CorrectWorkloadIdentity.With(cmp.Or(account, "default"), a.Namespace, a.Name)
	default:
		return reasons.CorrectStorageCredentials
	}
}

// AddKey is the action for backups that need a key that the archive does not have.
func AddKey(a *v1alpha1.EtcdArchive) reasons.Action {
	if a.Spec.Encryption == nil {
		return reasons.EncryptAgain
	}
	return reasons.AddFormerKey.With(a.Spec.Encryption.IdentitySecret.Name)
}

// expansion asks for twice the size. A shorter retention does not help at once, because backups expire only after a
// restore test has stored a new copy.
func (d Destination) expansion() reasons.Action {
	size := "SIZE"
	if double := d.Size.DeepCopy(); !double.IsZero() {
		double.Add(d.Size)
		size = double.String()
	}
	return reasons.ExpandBackupPVC.With(d.Archive.Namespace, d.claim(), size)
}

// outOfMemory is the members' diagnosis of an OOM kill; nil if there was none.
func outOfMemory(pod *corev1.Pod) *reasons.Problem {
	if pod == nil {
		return nil
	}
	pod = pod.DeepCopy()
	pod.Status.Conditions = nil // without a probe, it is ready whenever it runs
	if p := reasons.OfPod(pod); p != nil && p.Reason == reasons.OutOfMemory.Reason {
		return p
	}
	return nil
}

func userOf(pod *corev1.Pod) string {
	if pod == nil || pod.Spec.SecurityContext == nil || pod.Spec.SecurityContext.RunAsUser == nil {
		return "the Pod's user"
	}
	return fmt.Sprint("user ", *pod.Spec.SecurityContext.RunAsUser)
}

// Leading puts a clause before the problem's message, and reports it under a condition's reason. Its cause and action
// stay the same.
func Leading(reason, clause string, p reasons.Problem) reasons.Problem {
	p.Reason, p.Message = reason, clause+p.Message
	return p
}
