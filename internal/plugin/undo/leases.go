package undo

import (
	"context"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"golang.org/x/sync/errgroup"
)

// LeasePolicy says which keys with a lease an undo may write. Such a key says who owns something now.
type LeasePolicy string

const (
	// SkipLeases writes no key that has or had a lease. It is the default of a revert.
	SkipLeases LeasePolicy = "skip"
	// RestoreLeases gives a key its old lease if that is alive, unless another holds it. It is the default of a reset.
	RestoreLeases LeasePolicy = "restore"
	// TakeLeases also overwrites or deletes a key that another lease holds.
	TakeLeases LeasePolicy = "take"
)

// permitted returns the action of a write, or the reason to skip it.
// Invariant: no key is taken from a live lease unless the user asks for that. An existing key's lease is alive.
func (r Request) permitted(s step) Action {
	skips := r.Leases == SkipLeases || (r.Leases == "" && r.Revert != nil)
	switch {
	case s.OldLease != 0 && s.OldLease != s.Lease && r.Leases != TakeLeases:
		return SkipHeld
	case s.Lease != 0 && skips:
		return SkipLeased
	default:
		return s.Action
	}
}

const queuedSteps, leasesInFlight = 1024, 64

// leaseQueue adds steps to a plan, in order. It holds some back, to check their leases concurrently.
type leaseQueue struct {
	client pb.LeaseClient
	plan   *Plan
	steps  []step
	size   int
}

func (c *Cluster) newLeaseQueue(p *Plan) *leaseQueue { return &leaseQueue{client: c.leases, plan: p} }

func (q *leaseQueue) add(ctx context.Context, s step) error {
	q.steps, q.size = append(q.steps, s), q.size+sizeOf(s)+len(s.Old)
	if len(q.steps) < queuedSteps && q.size < pageBytes {
		return nil
	}
	return q.flush(ctx)
}

func (q *leaseQueue) flush(ctx context.Context) error {
	byLease := map[int64][]*step{}
	for i, s := range q.steps {
		if s.Lease != 0 && (s.Action.writes() || s.Action == SkipLeased) {
			byLease[s.Lease] = append(byLease[s.Lease], &q.steps[i])
		}
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(leasesInFlight)
	for id, steps := range byLease {
		group.Go(func() error { return q.skipIfExpired(ctx, id, steps) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	for _, s := range q.steps {
		if err := q.plan.add(s); err != nil {
			return err
		}
	}
	clear(q.steps)
	q.steps, q.size = q.steps[:0], 0
	return nil
}

// skipIfExpired asks etcd, which answers with a TTL of -1 for a lease that has expired or was revoked.
func (q *leaseQueue) skipIfExpired(ctx context.Context, id int64, steps []*step) error {
	response, err := call(ctx, q.client.LeaseTimeToLive, &pb.LeaseTimeToLiveRequest{ID: id}, 1)
	if err != nil {
		return fmt.Errorf("check lease %x: %w", id, err)
	}
	if response.GetTTL() < 0 {
		for _, s := range steps {
			s.Action = SkipExpired
		}
	}
	return nil
}
