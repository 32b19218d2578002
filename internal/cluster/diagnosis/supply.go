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
// create more. An empty class stands for the default. The volumes may be read from a cache, and must not be changed.
func (r Reader) UnboundPVs(
	ctx context.Context, volumes client.Reader, class string,
) (unbound []*corev1.PersistentVolume, static bool, err error) {
	var list corev1.PersistentVolumeList
	if err := volumes.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, false, fmt.Errorf("list the PersistentVolumes: %w", err)
	}
	if class == "" {
		class, err = r.defaultClassOf(ctx, list.Items)
	}
	var object storagev1.StorageClass
	if class != "" && err == nil {
		err = r.Live.Get(ctx, client.ObjectKey{Name: class}, &object)
	}
	missing := apierrors.IsNotFound(err)
	if err != nil && !missing {
		return nil, false, fmt.Errorf("read StorageClass %s: %w", class, err)
	}
	static = object.Provisioner == noProvisioner
	for i := range list.Items {
		pv := &list.Items[i]
		if pv.Spec.StorageClassName != class {
			continue
		}
		// Hand-made volumes need only the name of a class.
		static = static || (missing && pv.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimRetain)
		if pv.Status.Phase != corev1.VolumeBound && pv.DeletionTimestamp == nil {
			unbound = append(unbound, pv)
		}
	}
	slices.SortFunc(unbound, func(a, b *corev1.PersistentVolume) int { return cmp.Compare(a.Name, b.Name) })
	return unbound, static, nil
}

// defaultClassOf returns the default StorageClass if an unbound volume has it. The operator may not list classes.
func (r Reader) defaultClassOf(ctx context.Context, volumes []corev1.PersistentVolume) (string, error) {
	seen := map[string]bool{"": true}
	for _, pv := range volumes {
		name := pv.Spec.StorageClassName
		if seen[name] || pv.Status.Phase == corev1.VolumeBound {
			continue
		}
		seen[name] = true
		var class storagev1.StorageClass
		if err := r.Live.Get(ctx, client.ObjectKey{Name: name}, &class); client.IgnoreNotFound(err) != nil {
			return name, fmt.Errorf("find the default: %w", err)
		}
		if class.Annotations["storageclass.kubernetes.io/is-default-class"] == "true" {
			return name, nil
		}
	}
	return "", nil
}
