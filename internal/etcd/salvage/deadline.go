package salvage

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

const (
	// patience is how long a job may make no progress. The start of etcd and the final sync report none, so the time to
	// read the database at slowestDisk bytes a second is added.
	patience    = 5 * time.Minute
	slowestDisk = 8 << 20
	// stopTime is how long canceled work gets to stop etcd and remove its files.
	stopTime = 5 * time.Second
)

// WithProgress runs work for as long as it makes progress, and refuses to wait longer. A read from a broken disk cannot
// be interrupted, so the work may still be running afterward, and the program must exit.
func WithProgress[T any](ctx context.Context, work func(context.Context) (T, error)) (T, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() { cancel(awaitStall(ctx, datadir.Progress)) }()
	var result, none T
	var err error
	ended := make(chan struct{})
	go func() {
		result, err = work(ctx)
		close(ended)
	}()
	select {
	case <-ended:
		return result, err
	case <-ctx.Done():
	}
	select {
	case <-ended:
	case <-time.After(stopTime):
	}
	return none, context.Cause(ctx)
}

func awaitStall(ctx context.Context, progress func() (step, bytes int64)) error {
	last, before := progress()
	for since := time.Now(); ; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second):
		}
		step, bytes := progress()
		if step != last {
			last, since = step, time.Now()
		}
		if limit := patience + time.Duration((bytes-before)/slowestDisk)*time.Second; time.Since(since) >= limit {
			return Refuse(fmt.Errorf("reading and copying the data made no progress for %s", limit))
		}
	}
}
