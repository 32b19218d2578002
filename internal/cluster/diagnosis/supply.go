package diagnosis

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const noProvisioner = "kubernetes.io/no-provisioner"

// UnboundPVs returns the PersistentVolumes of a StorageClass that have no PVC, and whether it has no provisioner to
// create more. An empty class stands for all. The volumes may be read from a cache, and must not be changed.
func (r Reader) UnboundPVs(
	ctx context.Context, volumes client.Reader, class string,
) (unbound []*corev1.PersistentVolume, static bool, err error) {
	var object storagev1.StorageClass
	if class != "" {
		err = r.Live.Get(ctx, client.ObjectKey{Name: class}, &object)
	}
	missing := apierrors.IsNotFound(err)
	if err != nil && !missing {
		return nil, false, fmt.Errorf("read StorageClass %s: %w", class, err)
	}
	var list corev1.PersistentVolumeList
	if err := volumes.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, false, fmt.Errorf("list the PersistentVolumes: %w", err)
	}
	static = object.Provisioner == noProvisioner
	for i := range list.Items {
		pv := &list.Items[i]
		if class != "" && pv.Spec.StorageClassName != class {
			continue
		}
		// Hand-made volumes need only the name of a class.
		static = static || missing && pv.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimRetain
		if pv.Status.Phase != corev1.VolumeBound && pv.DeletionTimestamp == nil {
			unbound = append(unbound, pv)
		}
	}
	slices.SortFunc(unbound, func(a, b *corev1.PersistentVolume) int { return cmp.Compare(a.Name, b.Name) })
	return unbound, static, nil
}
