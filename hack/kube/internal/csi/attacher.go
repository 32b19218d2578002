package csi

import (
	"context"
	"log"
	"time"

	storagev1 "k8s.io/api/storage/v1"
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
func (d *Disks) advance(ctx context.Context, client kubernetes.Interface, a *storagev1.VolumeAttachment) (err error) {
	api, disk := client.StorageV1().VolumeAttachments(), *a.Spec.Source.PersistentVolumeName
	switch {
	case a.DeletionTimestamp != nil:
		if err = d.detach(ctx, disk, a.Spec.NodeName); err == nil {
			a.Finalizers = nil
			_, err = api.Update(ctx, a, metav1.UpdateOptions{})
		}
	case len(a.Finalizers) == 0:
		a.Finalizers = []string{DriverName + "/attached"}
		_, err = api.Update(ctx, a, metav1.UpdateOptions{})
	case !a.Status.Attached:
		if err = d.attach(ctx, disk, a.Spec.NodeName); err == nil {
			a.Status.Attached = true
			_, err = api.UpdateStatus(ctx, a, metav1.UpdateOptions{})
		}
	}
	return err
}
