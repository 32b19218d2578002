package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/quorate/quorate/cmd/quorate-archive/internal/driver"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// reachTime is how long an unreachable store delays the plan for a recovery.
const reachTime = 30 * time.Second

// inspection tries a restore without a volume, so that a recovery can weigh the archive against the volumes.
type inspection struct {
	wanted    bool
	revisions []int64
	target    archive.Target
	work      string
}

func (i *inspection) flags(fs *flag.FlagSet) {
	fs.BoolVar(&i.wanted, "inspect", false, "only report what would be restored")
	fs.Func("at", "with --inspect: comma-separated revisions at which the keys are also hashed", func(s string) error {
		return json.Unmarshal([]byte("["+s+"]"), &i.revisions)
	})
}

func (i *inspection) run(ctx context.Context, at place) error {
	report := i.report(ctx, at)
	if ctx.Err() != nil {
		return fmt.Errorf("inspect the archive: %w", ctx.Err())
	}
	return podresult.Write(report)
}

// report calls the archive unknown unless its content is at fault. Wrong credentials or keys say nothing about it.
func (i *inspection) report(ctx context.Context, at place) podresult.DataReport {
	r, err := salvage.WithProgress(ctx, func(ctx context.Context) (podresult.DataReport, error) { return i.try(ctx, at) })
	switch {
	case err == nil:
	case errors.Is(err, archive.ErrEmpty):
		r.Empty = true
	case archive.IsRefusal(err) && !errors.Is(err, store.ErrRefused) && !errors.Is(err, archive.ErrNoKey):
		r.Problem = reasons.Shorten(err.Error(), salvage.MaxReason)
	default:
		r.Unknown = reasons.Shorten(err.Error(), salvage.MaxReason)
	}
	return r
}

func (i *inspection) try(ctx context.Context, at place) (r podresult.DataReport, err error) {
	storage, err := at.Open()
	if err != nil {
		return r, err
	}
	err = driver.TryFor(ctx, reachTime, func(ctx context.Context) error {
		_, err := archive.Lineages(ctx, storage)
		return err
	})
	if err != nil {
		return r, err
	}
	storage = archive.CacheDescriptions(progressing{storage})
	database := filepath.Join(i.work, "new.db")
	defer func() { _ = os.Remove(database) }() // it only takes room
	if r, err = archive.InspectNewest(ctx, storage, i.target, i.work, database, i.revisions...); err != nil {
		return r, err
	}
	return r, salvage.Describe(database, &r)
}
