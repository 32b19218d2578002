package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Ballast is the name of the file with which FillVolume fills a volume.
const Ballast = "ballast"

// StorageClasses of the local Kubernetes.
const (
	// LocalClass has volumes that stay on one node.
	LocalClass = "standard"
	// AttachableClass has volumes that attach to one node at a time. It needs InstallDisks.
	AttachableClass = "attachable"
)

// InstallDisks installs AttachableClass unless it is there.
func (e *Environment) InstallDisks(ctx context.Context) error {
	_, err := e.Run(ctx, e.Tool("addon", "disks")...)
	return err
}

// ClaimOf is the claim that a Pod mounts.
func (e *Environment) ClaimOf(ctx context.Context, pod *corev1.Pod) (*corev1.PersistentVolumeClaim, error) {
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			pvc := &corev1.PersistentVolumeClaim{}
			key := client.ObjectKey{Namespace: pod.Namespace, Name: v.PersistentVolumeClaim.ClaimName}
			return pvc, e.Client.Get(ctx, key, pvc)
		}
	}
	return nil, fmt.Errorf("the Pod %s mounts no PVC", pod.Name)
}

// VolumePath is where this machine has the files of a Pod's volume.
func (e *Environment) VolumePath(ctx context.Context, pod *corev1.Pod) (string, error) {
	pvc, err := e.ClaimOf(ctx, pod)
	if err != nil {
		return "", err
	}
	pv := &corev1.PersistentVolume{}
	if err := e.Client.Get(ctx, client.ObjectKey{Name: pvc.Spec.VolumeName}, pv); err != nil {
		return "", fmt.Errorf("find the volume of PVC %s: %w", pvc.Name, err)
	}
	if e.Provider == Local && pv.Spec.StorageClassName == AttachableClass {
		return filepath.Join(e.Dir(), "volumes", pod.Spec.NodeName, pv.Name), nil
	}
	if pv.Spec.Local == nil {
		return "", fmt.Errorf("volume %s is not a local one, so its files cannot be reached", pv.Name)
	}
	return pv.Spec.Local.Path, nil
}

// WipeVolume removes everything from a member's volume.
func WipeVolume(path string) error {
	entries, err := os.ReadDir(path)
	if err == nil && len(entries) == 0 {
		return fmt.Errorf("%s is empty already: it is not a member's volume", path)
	}
	for _, entry := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(path, entry.Name())))
	}
	return err
}

// DamageDatabase overwrites the database on a member's volume with zeros.
func DamageDatabase(path string) error {
	file, err := os.OpenFile(filepath.Join(path, "data", "member", "snap", "db"), os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err == nil {
		_, err = file.WriteAt(make([]byte, info.Size()), 0)
	}
	return errors.Join(err, file.Close())
}

// FillVolume writes a file that leaves no block of a volume free.
func FillVolume(path string) error {
	file, err := os.Create(filepath.Join(path, Ballast))
	if err != nil {
		return err
	}
	for _, size := range []int{1 << 20, 4096} {
		block := make([]byte, size)
		for err = nil; err == nil; {
			_, err = file.Write(block)
		}
		if !errors.Is(err, syscall.ENOSPC) {
			return errors.Join(fmt.Errorf("fill %s: %w", path, err), file.Close())
		}
	}
	return errors.Join(file.Sync(), file.Close())
}

// HoldVolume keeps the Pod's volume mounted until the directory is closed. Otherwise a fault could hit the host's file
// system, when the provisioner has just deleted the volume.
func (e *Environment) HoldVolume(ctx context.Context, pod *corev1.Pod) (*os.File, error) {
	path, err := e.VolumePath(ctx, pod)
	if err != nil {
		return nil, err
	}
	dir, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	var volume, parent syscall.Stat_t
	err = errors.Join(syscall.Fstat(int(dir.Fd()), &volume), syscall.Stat(filepath.Dir(path), &parent))
	if err != nil || volume.Dev == parent.Dev {
		return nil, errors.Join(fmt.Errorf("no volume is mounted at %s", path), err, dir.Close())
	}
	return dir, nil
}

// HangDisk blocks every write to the Pod's volume. A process that waits for one cannot be killed. It thaws through an
// open directory, because the volume may be unmounted while it is frozen.
func (e *Environment) HangDisk(ctx context.Context, pod *corev1.Pod) (Undo, error) {
	const freeze, thaw = 0xC0045877, 0xC0045878 // FIFREEZE and FITHAW of linux/fs.h
	dir, err := e.HoldVolume(ctx, pod)
	if err != nil {
		return nil, err
	}
	ioctl := func(request uintptr) error {
		if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, dir.Fd(), request, 0); errno != 0 {
			return fmt.Errorf("freeze or thaw %s: %w", dir.Name(), errno)
		}
		return nil
	}
	if err := ioctl(freeze); err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	return sync.OnceValue(func() error { return errors.Join(ioctl(thaw), dir.Close()) }), nil
}
