// Package diagnosis explains why a Pod that is not a member does not run, with the causes and grace periods that apply
// to members. What it reads only adds detail to a message, so a failed read is not an error.
package diagnosis

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// usualStart is how long a Pod's events are not worth reading.
	usualStart = 10 * time.Second
	// slowStart is how long a node may take to provide a Pod's volumes and images before that is worth a message.
	slowStart = time.Minute
)

// Reader diagnoses Pods.
type Reader struct {
	// Live reads events, PVCs and StorageClasses, which belong to others and are not cached.
	Live client.Reader
}

// New returns a Reader that also reads events.
func New(live client.Reader) Reader { return Reader{Live: live} }

// Pending returns what keeps a Pod from starting; nil if it has started, or is starting normally.
func (r Reader) Pending(ctx context.Context, pod *corev1.Pod, now time.Time) *reasons.Problem {
	if pod.Status.Phase != corev1.PodPending || pod.DeletionTimestamp != nil {
		return nil
	}
	if p := r.BackupVolumeInUse(ctx, pod); p != nil {
		return p
	}
	volume, err := r.volume(ctx, pod)
	if apierrors.IsNotFound(err) {
		return new(reasons.ObjectNotFound.With("PVC " + claimOf(pod) + " does not exist").About(claimOf(pod)))
	}
	p := state.FindStartProblem(state.Pod{Node: pod.Spec.NodeName, Problem: reasons.OfPod(pod)}, volume)
	switch {
	case p == nil && pod.Spec.NodeName != "":
		return r.Uncreated(ctx, pod.Namespace, pod.UID, now.Sub(pod.CreationTimestamp.Time))
	case p == nil:
		return nil
	case p.Reason == reasons.StorageClassNotFound.Reason:
		p.Message = fmt.Sprintf("PVC %s gets no volume, because %s", claimOf(pod), p.Message)
		return new(p.Do(reasons.RecreateBackupPVC.With(claimOf(pod))))
	default:
		return new(reasons.ForBackupPod(*p, pod.Labels[jobs.LabelArchived]))
	}
}

// Uncreated explains a Pod of this age that has a node but no containers; nil if it may still be starting normally.
func (r Reader) Uncreated(ctx context.Context, namespace string, pod types.UID, age time.Duration) *reasons.Problem {
	warning := ""
	if age > usualStart {
		warning = r.LastWarning(ctx, namespace, pod, true)
	}
	p := reasons.OfUncreated(warning)
	switch {
	case p.Cause != reasons.ObjectNotFound && age > slowStart:
		return &p
	case p.Cause != reasons.ObjectNotFound:
		return nil
	case r.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: p.Subject}, &corev1.Secret{}) == nil:
		// The event outlives its cause (kubelet pkg/util/goroutinemap/exponentialbackoff, maxDurationBeforeRetry).
		return new(reasons.SecretCreated.With(p.Subject))
	default:
		return &p
	}
}

// volume reads the PVC of a Pod that is not scheduled yet; nil if there is none.
func (r Reader) volume(ctx context.Context, pod *corev1.Pod) (*state.Volume, error) {
	if claimOf(pod) == "" || pod.Spec.NodeName != "" {
		return nil, nil
	}
	pvc := &corev1.PersistentVolumeClaim{}
	if err := r.Live.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: claimOf(pod)}, pvc); err != nil {
		return nil, fmt.Errorf("read the PVC: %w", err)
	}
	v := &state.Volume{
		Name: pvc.Name, PersistentVolume: pvc.Spec.VolumeName, ActualStorageClass: ptr.Deref(pvc.Spec.StorageClassName, ""),
		Provisioner: member.Provisioner(pvc),
	}
	if v.PersistentVolume == "" && v.ActualStorageClass != "" {
		err := r.Live.Get(ctx, client.ObjectKey{Name: v.ActualStorageClass}, &storagev1.StorageClass{})
		v.ClassMissing = apierrors.IsNotFound(err)
	}
	return v, nil
}

func claimOf(pod *corev1.Pod) string {
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			return v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}
