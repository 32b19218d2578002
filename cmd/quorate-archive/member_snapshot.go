package main

import (
	"context"
	"errors"
	"path/filepath"
	"syscall"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// fillFromSnapshot unpacks a snapshot file on the member's volume, where it need not be copied again. If the volume has
// no room, the working directory shows how much it must grow.
func (o *fillOptions) fillFromSnapshot(
	ctx context.Context, at place, snapshot, near, work string, quota int64,
) (salvage.Data, error) {
	storage, err := at.OpenFiles()
	if err != nil {
		return salvage.Data{}, err
	}
	return salvage.WithProgress(ctx, func(ctx context.Context) (data salvage.Data, err error) {
		var file archive.SnapshotFile
		for _, dir := range []string{near, work} {
			data.Database = filepath.Join(dir, "new.db")
			to := boundedTarget(data.Database, max(quota, o.maxQuota))
			file, err = archive.ReadSnapshot(ctx, progressing{storage}, snapshot, to)
			if !errors.Is(err, syscall.ENOSPC) {
				break
			}
		}
		if err == nil {
			err = o.checkMinor(func() (string, error) { return archive.NeededMinor(data.Database) })
		}
		if err == nil {
			data.Digest, err = datadir.Digest(data.Database)
		}
		data.State, data.Bump, data.Origin.Replaces = file.String(), salvage.RevisionBump, o.target.Replaces
		return data, err
	})
}
