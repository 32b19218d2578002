package volume

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/quorate/quorate/hack/kube/internal/command"
	"github.com/quorate/quorate/hack/kube/internal/timeout"
)

// releaseTimeout is how long the kernel may take to let go of a file system whose users have ended.
const releaseTimeout timeout.Seconds = 20

// CutPower stops the file systems of a node without writing what they have cached. It returns the names of the volumes,
// which answer with errors until Remount.
func (s Store) CutPower(ctx context.Context, node string) ([]string, error) {
	points, err := MountPoints()
	if err != nil {
		return nil, err
	}
	var names []string
	for _, point := range points {
		if filepath.Dir(point) != filepath.Join(s.Mounts, node) {
			continue
		}
		if err := command.Run(ctx, "xfs_io", "-x", "-c", "shutdown", point); err != nil {
			if mounted, _ := IsMountPoint(point); mounted {
				return names, fmt.Errorf("cut the power of %s: %w", point, err)
			}
			continue // the provisioner has just deleted it
		}
		names = append(names, filepath.Base(point))
	}
	return names, nil
}

// Remount mounts a volume again from what its disk holds, as a boot does.
func (s Store) Remount(ctx context.Context, node, name string) error {
	err := releaseTimeout.Retry(ctx, 50*time.Millisecond, func() error { return s.release(ctx, node, name) })
	if err != nil {
		return fmt.Errorf("mount volume %s again: %w", name, err)
	}
	err = s.Mount(ctx, node, name)
	if _, gone := os.Stat(s.disk(node, name)); errors.Is(gone, fs.ErrNotExist) {
		return s.Delete(ctx, node, name) // the provisioner has deleted it meanwhile
	}
	return err
}

// release unmounts a volume. While its loop device exists, a mount would get the stopped file system again.
func (s Store) release(ctx context.Context, node, name string) error {
	mounted, err := IsMountPoint(s.MountPoint(node, name))
	if err == nil && mounted {
		err = command.Run(ctx, "umount", s.MountPoint(node, name))
	}
	if err != nil {
		return err
	}
	devices, err := LoopDevices(s.Disks)
	if slices.Contains(slices.Collect(maps.Values(devices)), s.disk(node, name)) {
		return errors.New("its file system is still in use")
	}
	return err
}

// ThawAll lets frozen volumes go on. No signal ends a process that waits for a frozen file system.
func (s Store) ThawAll(ctx context.Context) error {
	points, err := MountPoints()
	for _, point := range points {
		if filepath.Dir(filepath.Dir(point)) == s.Mounts {
			_ = command.Run(ctx, "fsfreeze", "--unfreeze", point) // it fails for a volume that is not frozen
		}
	}
	return err
}
