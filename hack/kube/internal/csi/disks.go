// Package csi is a CSI driver whose volumes attach to one node at a time, like cloud disks. Kubernetes' attach and
// detach controller decides when. One process on the host is the provisioner, the attacher and every node's plugin.
package csi

import (
	"context"
	"fmt"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/sig-storage-lib-external-provisioner/v13/controller"

	"github.com/quorate/quorate/hack/kube/internal/storage"
	"github.com/quorate/quorate/hack/kube/internal/volume"
)

const (
	// DriverName is also the provisioner of the StorageClass.
	DriverName = "disk.quorate.dev"
	// detached takes the place of a node in the Store.
	detached = "detached"
)

// Disks keeps each disk with the local volumes of the node that it is attached to, so a blackout hits it too.
type Disks struct {
	Store volume.Store
	mu    sync.Mutex
}

// locate runs a change with the disk's node, which is empty if the disk does not exist.
func (d *Disks) locate(name string, change func(node string) error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	node, err := d.Store.NodeOf(name)
	if err != nil {
		return err
	}
	return change(node)
}

// Provision creates a disk that any node can attach.
func (d *Disks) Provision(
	ctx context.Context, options controller.ProvisionOptions,
) (*corev1.PersistentVolume, controller.ProvisioningState, error) {
	options.SelectedNodeName = detached
	pv, state, err := storage.Provisioner{Store: d.Store}.Provision(ctx, options)
	if err == nil {
		pv.Annotations, pv.Spec.NodeAffinity, pv.Spec.Local = nil, nil, nil
		pv.Spec.CSI = &corev1.CSIPersistentVolumeSource{Driver: DriverName, VolumeHandle: pv.Name, FSType: "xfs"}
	}
	return pv, state, err
}

// Delete removes a disk unless it is attached.
func (d *Disks) Delete(ctx context.Context, pv *corev1.PersistentVolume) error {
	return d.locate(pv.Name, func(node string) error {
		if node != detached && node != "" {
			return fmt.Errorf("disk %s is still attached to %s", pv.Name, node)
		}
		return d.Store.Delete(ctx, detached, pv.Name)
	})
}

// Grow expands a disk wherever it is.
func (d *Disks) Grow(ctx context.Context, _, name string, size int64) error {
	return d.locate(name, func(node string) error { return d.Store.Grow(ctx, node, name, size) })
}

func (d *Disks) attach(ctx context.Context, name, to string) error {
	return d.locate(name, func(node string) error {
		switch node {
		case to:
			return d.Store.Mount(ctx, to, name)
		case detached:
			return d.Store.Move(ctx, detached, to, name)
		default:
			return fmt.Errorf("disk %s is missing, or attached to another node: %q", name, node)
		}
	})
}

// detach fails while the node runs and has the disk mounted.
func (d *Disks) detach(ctx context.Context, name, from string) error {
	return d.locate(name, func(node string) error {
		if node != from {
			return nil
		}
		return d.Store.Move(ctx, from, detached, name)
	})
}
