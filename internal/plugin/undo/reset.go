package undo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/archive/query"
)

// datingTime is how long a reset may take to find out when keys were deleted.
const datingTime = 15 * time.Second

// planReset returns all keys to a past state, or copies that state.
func (c *Cluster) planReset(ctx context.Context, p *Plan) (err error) {
	if p.Past, err = c.resolve(ctx, p.Keys, p.To); err != nil {
		return err
	}
	// The past comes first, because the present could be compacted while the archive is downloaded.
	past := open(p.renamed(c.keysOf(ctx, p.Keys, p.Past)))
	defer past.stop()
	if past.err != nil {
		return past.err
	}
	if p.Present, err = c.presentRevision(ctx, p.Request); err != nil {
		return err
	}
	queue := c.newLeaseQueue(p)
	deleted := sync.OnceValue(func() map[keyID]int64 { return c.laterDeletions(ctx, p) })
	err = c.compare(ctx, p, past, func(key []byte, past, present *query.Key) error {
		s := p.decide(past, present)
		s.Changed = s.Guard
		if s.Action == Create && p.Into == nil {
			s.Changed = deleted()[idOf(key)]
		}
		return queue.add(ctx, s)
	})
	if err != nil {
		return err
	}
	return queue.flush(ctx)
}

func (c *Cluster) presentRevision(ctx context.Context, r Request) (int64, error) {
	now, err := c.probe(ctx, r.Written(), r.UnchangedSince)
	switch {
	case errors.Is(err, rpctypes.ErrCompacted), errors.Is(err, rpctypes.ErrFutureRev):
		return 0, fmt.Errorf("etcd does not have revision %d. Remove --unchanged-since, and check the preview for "+
			"later writes that you want to keep", r.UnchangedSince)
	case r.UnchangedSince > 0:
		return r.UnchangedSince, err
	default:
		return now.GetRevision(), err
	}
}

// laterDeletions returns when keys were deleted, unless that was right after the target. Only the preview needs it, so
// it warns instead if the answer is expensive.
func (c *Cluster) laterDeletions(ctx context.Context, p *Plan) map[keyID]int64 {
	ctx, cancel := context.WithTimeout(ctx, datingTime)
	defer cancel()
	deleted := map[keyID]int64{}
	w := &watch{
		client: c.watches, keys: p.Keys, filter: pb.WatchCreateRequest_NOPUT,
		rest: query.Span{First: p.Past.Revision + 2, Last: p.Present},
		each: func(k query.Key) error {
			deleted[idOf(k.Key)] = k.ModRevision
			return nil
		},
	}
	n := w.rest.Last - w.rest.First
	if p.Past.Lineage != "" || n > recentRevisions || (n >= 0 && !errors.Is(w.run(ctx, false), errDone)) {
		p.warn("a reset also brings back keys that were deleted on purpose since then. --revert does not.")
		return nil
	}
	return deleted
}

// discarded tracks the changes that a reset takes back. The oldest counts as the mistake, and the rest as later writes.
type discarded struct {
	oldest, atOldest, all int64
	// newest are the last few, newest first, without their values.
	newest []step
}

func (d *discarded) add(s step) {
	d.all++
	if d.all == 1 || s.Changed < d.oldest {
		d.oldest, d.atOldest = s.Changed, 0
	}
	if s.Changed == d.oldest {
		d.atOldest++
	}
	if len(d.newest) < shownKeys || s.Changed > d.newest[shownKeys-1].Changed {
		d.newest = append(d.newest, step{Action: s.Action, Key: s.Key, Guard: s.Guard, Changed: s.Changed})
		slices.SortStableFunc(d.newest, func(a, b step) int { return cmp.Compare(b.Changed, a.Changed) })
		d.newest = d.newest[:min(len(d.newest), shownKeys)]
	}
}

func (d *discarded) later() int64 { return d.all - d.atOldest }
