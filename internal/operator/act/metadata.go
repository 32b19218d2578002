package act

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// applyMetadata updates spec.InheritedMetadata on volumes, Secrets and ConfigMaps, and reverts changes to the metadata
// of the members' Pods. A failure does not block the others.
func applyMetadata(ctx context.Context, w *writer, _ *state.Cluster, _ steps.ApplyMetadata) error {
	var errs []error
	for _, list := range []client.ObjectList{
		&corev1.PersistentVolumeClaimList{}, &corev1.ConfigMapList{}, &corev1.SecretList{}, &corev1.PodList{},
	} {
		// They are only looked at, and those with keys are large.
		if err := w.List(ctx, list, client.InNamespace(w.cluster.Namespace), client.MatchingLabels{
			metadata.LabelCluster: w.cluster.Name, metadata.ManagedByLabel: metadata.ManagedBy,
		}, client.UnsafeDisableDeepCopy); err != nil {
			return fmt.Errorf("list the objects that inherit metadata: %w", err)
		}
		items, err := meta.ExtractList(list)
		errs = append(errs, err)
		for _, item := range items {
			if obj, is := item.(client.Object); is && w.lacksMetadata(obj) {
				_, err := w.reconciler.Change(obj, w.withMetadata, w.store(ctx))
				errs = append(errs, err)
			}
		}
	}
	return errors.Join(errs...)
}

// lacksMetadata reports whether the object is the cluster's, and not as withMetadata makes it. Secrets of cert-manager
// have their metadata from their Certificates.
func (w *writer) lacksMetadata(obj client.Object) bool {
	owner, component := metav1.GetControllerOf(obj), obj.GetLabels()[metadata.ComponentLabel]
	if (owner != nil && owner.UID != w.cluster.UID) || obj.GetDeletionTimestamp() != nil {
		return false
	}
	if pod, is := obj.(*corev1.Pod); is {
		return component == metadata.ComponentMember && member.MetadataDrifted(pod, w.cluster)
	}
	return component != metadata.ComponentSource && !metadata.Inherits(obj, w.cluster)
}

func (w *writer) withMetadata(seen client.Object) client.Object {
	obj, _ := seen.DeepCopyObject().(client.Object)
	if pod, is := obj.(*corev1.Pod); is {
		member.RestoreMetadata(pod, w.cluster)
	} else {
		metadata.Inherit(obj, w.cluster)
	}
	return obj
}
