package controllers

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// archiveCacheOptions configures the cache for the Pods, Secrets and PVCs that the reconcile of an idle EtcdArchive
// reads. The Secrets and PVCs are the user's and have no label to select them by, so all are cached, stripped to a few
// fields.
func archiveCacheOptions() cache.Options {
	return cache.Options{DefaultTransform: stripSecretOrPVC, ByObject: map[client.Object]cache.ByObject{
		&corev1.Pod{}: {Label: labelExistsSelector(jobs.LabelArchive), Transform: cache.TransformStripManagedFields()},
	}}
}

// stripSecretOrPVC keeps the name, the version and the time of deletion, and the access modes of a PVC. Annotations can
// hold a Secret's data.
func stripSecretOrPVC(obj any) (any, error) {
	name := func(m metav1.ObjectMeta) metav1.ObjectMeta {
		return metav1.ObjectMeta{
			Namespace: m.Namespace, Name: m.Name, ResourceVersion: m.ResourceVersion, DeletionTimestamp: m.DeletionTimestamp,
		}
	}
	switch o := obj.(type) {
	case *metav1.PartialObjectMetadata:
		o.ObjectMeta = name(o.ObjectMeta)
	case *corev1.PersistentVolumeClaim:
		o.ObjectMeta, o.Spec = name(o.ObjectMeta), corev1.PersistentVolumeClaimSpec{AccessModes: o.Spec.AccessModes}
		o.Status = corev1.PersistentVolumeClaimStatus{AccessModes: o.Status.AccessModes}
	}
	return obj, nil
}
