package main

import (
	"context"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// reportMinor reports the etcd minor version of the backup. It waits and refuses like the restore that follows it.
func (o *fillOptions) reportMinor(ctx context.Context, at place, snapshot, work string) (err error) {
	var minor string
	if snapshot != "" {
		minor, err = snapshotMinor(ctx, at, snapshot, work)
	} else {
		minor, err = o.archiveMinor(ctx, at, work)
	}
	if err != nil && !o.startsEmpty(err) {
		return err
	}
	return podresult.Write(podresult.SeedReport{Minor: &minor})
}

// snapshotMinor has to download the file, which has no description.
func snapshotMinor(ctx context.Context, at place, snapshot, work string) (string, error) {
	data, err := fillFromSnapshot(ctx, at, snapshot, work)
	if err != nil {
		return "", err
	}
	return archive.NeededMinor(data.Database)
}

func (o *fillOptions) archiveMinor(ctx context.Context, at place, work string) (string, error) {
	storage, err := at.Open()
	if err != nil {
		return "", err
	}
	storage = archive.CacheDescriptions(progressing{storage})
	if o.startIfEmpty {
		if err := awaitQuiet(ctx, storage, work); err != nil {
			return "", err
		}
	}
	return salvage.WithProgress(ctx, func(ctx context.Context) (string, error) {
		point, err := archive.Find(ctx, storage, o.target)
		if err != nil {
			return "", err
		}
		return point.Minor(ctx, storage)
	})
}
