package main

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd"
)

const (
	// uploadDelay is how long after a time the archive of an idle cluster covers it, at the default interval.
	uploadDelay = archive.HeadInterval + 20*time.Second
	// checkAgain is how often the archive is read meanwhile.
	checkAgain = 3 * time.Second
)

// check prints what a restore of the target would find.
func (p place) check(ctx context.Context, target archive.Target) error {
	storage, err := p.Open()
	if err != nil {
		return err
	}
	found, err := checkTarget(ctx, storage, target)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(found)
}

// checkTarget decides with the same function as the restore. It waits for a time that is too recent to be stored yet.
func checkTarget(ctx context.Context, storage store.Store, target archive.Target) (contents.Check, error) {
	for {
		point, err := archive.Find(ctx, storage, target)
		if err == nil {
			err = point.CheckKeys(ctx, storage)
		}
		unavailable, _ := errors.AsType[*archive.Unavailable](err)
		switch {
		case err == nil:
			state := describeState(point, storage)
			return contents.Check{State: state, Lineage: point.Lineage.ID, Revision: point.Path.Revision}, nil
		case !archive.IsRefusal(err):
			return contents.Check{}, err
		case unavailable == nil, unavailable.After != nil, clock.Now(ctx).Sub(target.Time) > uploadDelay:
			return describeRefusal(err), nil
		}
		if !etcd.Sleep(ctx, checkAgain) {
			return contents.Check{}, ctx.Err()
		}
	}
}

func describeRefusal(err error) contents.Check {
	refused := contents.Check{Refusal: err.Error()}
	if ambiguous, is := errors.AsType[*archive.AmbiguousName](err); is {
		refused.Namesakes = ambiguous.Namesakes
	}
	return refused
}
