package etcd

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// padTime limits one call of PadLog, so that it delays no repair for longer.
	padTime = 2 * time.Second
	// padRequests is how many requests are in flight. They share their syncs of the log.
	padRequests = 64
)

// PadLog adds entries to the raft log that change no key and no revision, by listing the alarms. The voters take turns,
// so that none falls behind. It stops early without an error if that takes too long.
func PadLog(ctx context.Context, voters []Client, entries uint64) error {
	limited, cancel := context.WithTimeout(ctx, padTime)
	defer cancel()
	requests, ctx := errgroup.WithContext(limited)
	requests.SetLimit(padRequests)
	for i := uint64(0); i < entries && ctx.Err() == nil; i++ {
		requests.Go(func() error {
			_, err := voters[i%uint64(len(voters))].Alarms(ctx)
			return err
		})
	}
	if err := requests.Wait(); limited.Err() == nil && !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return nil
}
