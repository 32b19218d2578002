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
	"github.com/quorate/quorate/internal/cluster/state"
)

// slowStart is how long a node may take to provide a Pod's volumes and images before that is worth a message.
const slowStart = time.Minute

// Reader diagnoses Pods.
type Reader struct {
	// Live reads PVCs and StorageClasses, which belong to the user and are not cached.
	Live client.Reader
	// LastWarning returns the latest warning event of an object. It may be nil.
	LastWarning func(ctx context.Context, namespace string, object types.UID) string
}

// Pending returns what keeps a Pod from starting; nil if it has started, or is starting normally.
func (r Reader) Pending(ctx context.Context, pod *corev1.Pod, now time.Time) *reasons.Problem {
	if pod.Status.Phase != corev1.PodPending || pod.DeletionTimestamp != nil {
		return nil
	}
	volume, err := r.volume(ctx, pod)
	if apierrors.IsNotFound(err) {
		return new(reasons.ObjectNotFound.With("PVC " + claimOf(pod) + " does not exist").About(claimOf(pod)))
	}
	p := state.HeldUp(state.Pod{Node: pod.Spec.NodeName, Problem: reasons.OfPod(pod)}, volume)
	switch {
	case p == nil && pod.Spec.NodeName != "" && now.Sub(pod.CreationTimestamp.Time) > slowStart:
		return new(reasons.OfUncreated(r.lastWarning(ctx, pod)))
	case p == nil:
		return nil
	case p.Reason == reasons.StorageClassNotFound.Reason:
		p.Message = fmt.Sprintf("PVC %s gets no volume, because %s", claimOf(pod), p.Message)
		return new(p.Do(reasons.RecreateBackupPVC.With(claimOf(pod))))
	default:
		return new(WithOrigin(*p, pod.Labels[jobs.LabelArchived]))
	}
}

// WithOrigin says whose spec the action refers to, for causes that were worded for members.
func WithOrigin(p reasons.Problem, cluster string) reasons.Problem {
	switch p.Reason {
	case reasons.ObjectNotFound.Reason, reasons.VolumeNotProvisioned.Reason, reasons.PodNotStarting.Reason:
	default:
		if cluster != "" {
			p.Message += " (backup Pods use spec.podTemplate and spec.image of EtcdCluster " + cluster + ")"
		}
	}
	return p
}

// volume reads the PVC of a Pod that is not scheduled yet; nil if there is none.
func (r Reader) volume(ctx context.Context, pod *corev1.Pod) (*state.Volume, error) {
	if claimOf(pod) == "" || pod.Spec.NodeName != "" {
		return nil, nil //nolint:nilnil // no volume holds it up
	}
	pvc := &corev1.PersistentVolumeClaim{}
	if err := r.Live.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: claimOf(pod)}, pvc); err != nil {
		return nil, fmt.Errorf("read the PVC: %w", err)
	}
	v := &state.Volume{
		Name: pvc.Name, PersistentVolume: pvc.Spec.VolumeName, ActualStorageClass: ptr.Deref(pvc.Spec.StorageClassName, ""),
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

func (r Reader) lastWarning(ctx context.Context, pod *corev1.Pod) string {
	if r.LastWarning == nil {
		return ""
	}
	return r.LastWarning(ctx, pod.Namespace, pod.UID)
}
