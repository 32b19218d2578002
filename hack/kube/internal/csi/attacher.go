package csi

import (
	"context"
	"log"
	"time"

	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
)

// RunAttacher carries out VolumeAttachments until ctx ends, as a driver's external-attacher does.
func (d *Disks) RunAttacher(ctx context.Context, client kubernetes.Interface) {
	informer := informers.NewSharedInformerFactory(client, 0).Storage().V1().VolumeAttachments().Informer()
	go informer.RunWithContext(ctx)
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		for _, obj := range informer.GetStore().List() {
			if a, ok := obj.(*storagev1.VolumeAttachment); ok && a.Spec.Attacher == DriverName {
				if err := d.advance(ctx, client, a.DeepCopy()); err != nil {
					log.Printf("VolumeAttachment %s: %v", a.Name, err)
				}
			}
		}
	}, 250*time.Millisecond)
}

// advance takes one step. The finalizer keeps the VolumeAttachment until the disk is detached.
func (d *Disks) advance(ctx context.Context, client kubernetes.Interface, a *storagev1.VolumeAttachment) error {
	if a.Status.Attached && a.DeletionTimestamp == nil {
		return nil
	}
	api := client.StorageV1().VolumeAttachments()
	disk, err := handleOf(ctx, client, *a.Spec.Source.PersistentVolumeName)
	switch {
	case err != nil:
	case a.DeletionTimestamp != nil:
		if err = d.detach(ctx, disk, a.Spec.NodeName); err == nil {
			a.Finalizers = nil
			_, err = api.Update(ctx, a, metav1.UpdateOptions{})
		}
	case len(a.Finalizers) == 0:
		a.Finalizers = []string{DriverName + "/attached"}
		_, err = api.Update(ctx, a, metav1.UpdateOptions{})
	default:
		if err = d.attach(ctx, disk, a.Spec.NodeName); err == nil {
			a.Status.Attached = true
			_, err = api.UpdateStatus(ctx, a, metav1.UpdateOptions{})
		}
	}
	return err
}

// handleOf names the disk of a PersistentVolume. A volume that was deleted is taken to have had its disk's name.
func handleOf(ctx context.Context, client kubernetes.Interface, volume string) (string, error) {
	pv, err := client.CoreV1().PersistentVolumes().Get(ctx, volume, metav1.GetOptions{})
	switch {
	case apierrors.IsNotFound(err):
		return volume, nil
	case err != nil:
		return "", err
	default:
		return pv.Spec.CSI.VolumeHandle, nil
	}
}
