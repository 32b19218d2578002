package act

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// applyMetadata updates spec.InheritedMetadata on volumes, Secrets and ConfigMaps. A failure does not block the others.
func applyMetadata(ctx context.Context, w *writer, _ *state.Cluster, _ steps.ApplyMetadata) error {
	var errs []error
	for _, list := range []client.ObjectList{
		&corev1.PersistentVolumeClaimList{}, &corev1.ConfigMapList{}, &corev1.SecretList{},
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
				errs = append(errs, w.inherit(ctx, obj))
			}
		}
	}
	return errors.Join(errs...)
}

// lacksMetadata reports whether the object is the cluster's, and not as Inherit makes it. Secrets of cert-manager have
// their metadata from their Certificates.
func (w *writer) lacksMetadata(obj client.Object) bool {
	owner := metav1.GetControllerOf(obj)
	return (owner == nil || owner.UID == w.cluster.UID) && obj.GetDeletionTimestamp() == nil &&
		obj.GetLabels()[metadata.ComponentLabel] != metadata.ComponentSource && !metadata.Inherits(obj, w.cluster)
}

func (w *writer) inherit(ctx context.Context, seen client.Object) error {
	obj, _ := seen.DeepCopyObject().(client.Object)
	if _, secret := obj.(*corev1.Secret); secret { // which the operator may update, and not patch
		metadata.Inherit(obj, w.cluster)
		return w.update(ctx, obj)
	}
	return w.change(ctx, obj, obj.GetUID(), func() { metadata.Inherit(obj, w.cluster) })
}
