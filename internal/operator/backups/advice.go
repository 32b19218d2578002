package backups

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// Destination is what the advice needs to know about an archive.
type Destination struct {
	Archive *v1alpha1.EtcdArchive
	// Size is the size of its PVC; zero if that is unknown.
	Size resource.Quantity
}

// ClaimOf returns the name of the archive's PVC; empty if it uses object storage.
func ClaimOf(a *v1alpha1.EtcdArchive) string {
	if v := a.Spec.Destination.Volume; v != nil {
		return v.ClaimName
	}
	return ""
}

// Problem explains a failure under a condition's reason. The action depends on the cause. If that is unknown, the
// message quotes the error, and the reason's general action applies.
func (d Destination) Problem(reason string, f Failure) reasons.Problem {
	cause, quote := reasons.Of(reason), f.Message
	claim := ClaimOf(d.Archive)
	if p := f.oomKill(); p != nil {
		p.Reason = reason
		return reasons.ForBackupPod(*p, d.Archive.Spec.ClusterName)
	}
	switch f.Fault {
	case report.FaultVolumeFull: // the error has the random name of a temporary file
		return cause.With("PVC " + claim + " is full").About(claim).Do(d.MakeRoom()).Within(0)
	case report.FaultNotWritable:
		return cause.With(fmt.Sprintf("PVC %s is not writable for %s", claim, userOf(f.Pod))).About(claim).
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

// Explain is Problem with a clause before its message.
func (d Destination) Explain(reason, clause string, f Failure) reasons.Problem {
	return Leading(reason, clause, d.Problem(reason, f))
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

// MakeRoom asks for a shorter retention, which works on every StorageClass, or else for twice the size.
func (d Destination) MakeRoom() reasons.Action {
	size := "SIZE"
	if double := d.Size.DeepCopy(); !double.IsZero() {
		double.Add(d.Size)
		size = double.String()
	}
	a := d.Archive
	return reasons.ExpandBackupPVC.With(a.Name, a.Namespace, a.Name, jobs.ArchiveKeeperName(a.Name), a.Namespace,
		ClaimOf(a), size)
}

// oomKill is the members' diagnosis of an OOM kill; nil if there was none.
func (f *Failure) oomKill() *reasons.Problem {
	if f.OOMLimit != nil {
		return new(reasons.OOMKill(*f.OOMLimit))
	}
	if f.Pod == nil {
		return nil
	}
	pod := f.Pod.DeepCopy()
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
