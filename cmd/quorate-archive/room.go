package main

import (
	"fmt"
	"path/filepath"
	"syscall"

	"github.com/quorate/quorate/internal/archive/unpack"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/internal/plugin/view"
)

func freeBytes(dir string) (int64, error) {
	var fs syscall.Statfs_t
	err := syscall.Statfs(dir, &fs)
	return int64(fs.Bavail * uint64(fs.Bsize)), err
}

// hasRoom reports whether a directory has room for the full copy and the new database at the same time. Neither is
// larger than most: a database above the quota is refused.
func hasRoom(dir string, most int64) bool {
	free, err := freeBytes(dir)
	return err == nil && free/2 >= most
}

// boundedTarget stops unpacking at the quota, unless that is 0, and with ENOSPC before the disk is full: other Pods may
// write to the same one.
func boundedTarget(path string, quota int64) unpack.Target {
	return unpack.Target{Path: path, Limit: func() (int64, error) {
		free, err := freeBytes(filepath.Dir(path))
		if err != nil {
			return 0, fmt.Errorf("measure the free space: %w", err)
		}
		if room := free - free/10; quota == 0 || room < quota {
			return room, fmt.Errorf("it unpacks to more than the %s that its node can spare (%w). Free disk space on the "+
				"node, or check that this is the right file", view.Bytes(room), syscall.ENOSPC)
		}
		return quota, salvage.Refuse(fmt.Errorf("its database exceeds %s, the largest quota that the cluster can have: "+
			"increase spec.storage.size, spec.storage.maxSize or spec.etcd.quotaBackendBytes", view.Bytes(quota)))
	}}
}
