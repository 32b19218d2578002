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
	// padRequests is how many requests each member has in flight. They share their syncs of the log.
	padRequests = 32
)

// PadLog adds at least that many entries to the raft log, unless that takes too long. Each voter proposes a share, and
// waits for its own entries, so that none falls far behind.
func PadLog(ctx context.Context, voters []Client, entries uint64) error {
	var shares errgroup.Group
	for _, voter := range voters {
		shares.Go(func() error { return voter.AddEntries(ctx, entries/uint64(len(voters))+1) })
	}
	return shares.Wait()
}

// AddEntries implements Client, by listing the alarms.
func (c *memberClient) AddEntries(ctx context.Context, entries uint64) error {
	limited, cancel := context.WithTimeout(ctx, padTime)
	defer cancel()
	requests, ctx := errgroup.WithContext(limited)
	requests.SetLimit(padRequests)
	for ; entries > 0 && ctx.Err() == nil; entries-- {
		requests.Go(func() error { _, err := c.Alarms(ctx); return err })
	}
	if err := requests.Wait(); limited.Err() == nil && !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return nil
}
