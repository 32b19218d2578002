package undo

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/etcd"
)

const (
	// A batch starts within etcd's default --max-txn-ops and --max-request-bytes. A tenant cannot look up a cluster's
	// own limits, so batches shrink when etcd rejects one.
	batchKeys, batchBytes = 128, 1 << 20
	// stepOverhead is what a guard and a write take in a request, besides keys and values.
	stepOverhead = 48
	// inFlight transactions hide the round trip, and leave room for other clients.
	inFlight = 4
)

// Outcome is what became of a planned write.
type Outcome int

// The outcomes.
const (
	Written Outcome = iota
	// AlreadyDone is for a key that changed after the preview to just what was planned, as by an interrupted run.
	AlreadyDone
	// LeaseExpired is for a key whose lease expired after the preview.
	LeaseExpired
	// Conflict is for a key that someone else changed after the preview.
	Conflict
	// TooLarge is for a key that exceeds the cluster's limit on requests, even alone.
	TooLarge
	outcomes
)

// Result is what an undo has done.
type Result struct {
	Counts [outcomes]int64
	// Examples are the first few keys of each outcome.
	Examples [outcomes][][]byte
	// Revisions are those of its acknowledged transactions. Reverting them undoes the undo.
	Revisions Revisions
}

// Complete reports whether every planned key is as it was, except for those whose lease has expired.
func (r Result) Complete() bool { return r.Counts[Conflict]+r.Counts[TooLarge] == 0 }

// applier writes a plan.
type applier struct {
	*Cluster
	total int64

	mu                sync.Mutex
	result            Result
	done              int64
	maxKeys, maxBytes int
}

// Apply writes a plan in batches. After an error, more may have been written than the result says.
func (c *Cluster) Apply(ctx context.Context, p *Plan) (Result, error) {
	if now := c.readSpace(ctx); now.quota > 0 { // the preview may be old
		p.space = now
	}
	if err := p.CheckQuota(); err != nil {
		return Result{}, err
	}
	a := &applier{Cluster: c, total: p.Writes(), maxKeys: batchKeys, maxBytes: batchBytes}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(inFlight)
	if p.Objects != nil {
		group.SetLimit(1) // the order matters to controllers
	}
	var batch []step
	size := 0
	send := func() {
		full := batch
		batch, size = nil, 0
		group.Go(func() error { return a.write(ctx, full) })
	}
	err := p.steps.read(func(s step) error {
		if !s.Action.writes() {
			return nil
		}
		if len(batch) > 0 && (s.Pause > 0 || !a.fits(len(batch)+1, size+sizeOf(s))) {
			send()
		}
		if s.Pause > 0 {
			group.Go(func() error {
				etcd.Sleep(ctx, s.Pause)
				return ctx.Err()
			})
		}
		s.Old = nil
		batch, size = append(batch, s), size+sizeOf(s)
		return ctx.Err()
	})
	if err == nil {
		send()
	}
	err = cmp.Or(group.Wait(), err)
	a.result.Revisions = a.result.Revisions.merged()
	return a.result, err
}

func sizeOf(steps ...step) (size int) {
	for _, s := range steps {
		size += 2*len(s.Key) + len(s.Value) + stepOverhead
	}
	return size
}

func (a *applier) fits(keys, size int) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return keys <= a.maxKeys && size <= a.maxBytes
}

// write brings every step of a batch to an outcome. What etcd rejects is split until the cause is one key.
func (a *applier) write(ctx context.Context, batch []step) error {
	if len(batch) == 0 {
		return nil
	}
	response, err := call(ctx, a.kv.Txn, guardedWrites(batch), len(batch))
	switch {
	case err == nil && response.GetSucceeded():
		a.recordRevision(response.GetHeader().GetRevision())
		a.record(Written, batch...)
		return nil
	case err == nil:
		return a.writeUnchanged(ctx, batch)
	case errors.Is(err, rpctypes.ErrLeaseNotFound):
		return a.split(ctx, batch, LeaseExpired)
	case isTooLarge(err), errors.Is(err, rpctypes.ErrTooManyOps) && len(batch) > 1:
		a.shrink(batch, err)
		return a.split(ctx, batch, TooLarge)
	default:
		return fmt.Errorf("write the batch that begins with %s: %w", Quote(batch[0].Key), err)
	}
}

// split writes the halves of a batch. A single key gets the outcome instead.
func (a *applier) split(ctx context.Context, batch []step, single Outcome) error {
	if len(batch) == 1 {
		a.record(single, batch...)
		return nil
	}
	if err := a.write(ctx, batch[:len(batch)/2]); err != nil {
		return err
	}
	return a.write(ctx, batch[len(batch)/2:])
}

func (a *applier) shrink(rejected []step, cause error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if isTooLarge(cause) {
		a.maxBytes = min(a.maxBytes, sizeOf(rejected...)/2)
	} else {
		a.maxKeys = min(a.maxKeys, len(rejected)/2)
	}
}

// writeUnchanged finds the keys whose guards failed, and writes the others.
func (a *applier) writeUnchanged(ctx context.Context, batch []step) error {
	response, err := call(ctx, a.kv.Txn, reads(batch), len(batch))
	if isTooLarge(err) {
		return a.split(ctx, batch, Conflict)
	}
	if err != nil {
		return fmt.Errorf("read the keys that changed after the preview: %w", err)
	}
	var unchanged []step
	for i, s := range batch {
		var now *mvccpb.KeyValue
		if found := response.GetResponses()[i].GetResponseRange().GetKvs(); len(found) > 0 {
			now = found[0]
		}
		switch {
		case now.GetModRevision() == s.Guard:
			unchanged = append(unchanged, s)
		case s.isDone(now):
			a.record(AlreadyDone, s)
		default:
			a.record(Conflict, s)
		}
	}
	if len(unchanged) == len(batch) { // a key was created, and is deleted again
		return a.split(ctx, batch, Conflict)
	}
	return a.write(ctx, unchanged)
}

// isDone reports whether a key, which is nil if it does not exist, is as the step would leave it.
func (s step) isDone(now *mvccpb.KeyValue) bool {
	if s.Action == Delete {
		return now == nil
	}
	return now != nil && (s.Replaceable || (now.GetLease() == s.Lease && bytes.Equal(now.GetValue(), s.Value)))
}

func (a *applier) recordRevision(revision int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.result.Revisions = append(a.result.Revisions, query.Span{First: revision, Last: revision})
}

func (a *applier) record(outcome Outcome, steps ...step) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.result.Counts[outcome] += int64(len(steps))
	for _, s := range steps[:min(len(steps), shownKeys-len(a.result.Examples[outcome]))] {
		a.result.Examples[outcome] = append(a.result.Examples[outcome], s.Key)
	}
	a.done += int64(len(steps))
	a.Progress(Writing, a.done, a.total)
}

// guardedWrites returns the transaction for a batch.
// Invariant: a key is written only if its mod_revision is still that of the preview.
func guardedWrites(batch []step) *pb.TxnRequest {
	txn := &pb.TxnRequest{}
	for _, s := range batch {
		txn.Compare = append(txn.Compare, &pb.Compare{
			Key: s.Key, Target: pb.Compare_MOD, Result: pb.Compare_EQUAL,
			TargetUnion: &pb.Compare_ModRevision{ModRevision: s.Guard},
		})
		op := &pb.RequestOp{}
		if s.Action == Delete {
			op.Request = &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &pb.DeleteRangeRequest{Key: s.Key}}
		} else {
			op.Request = &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: s.Key, Value: s.Value, Lease: s.Lease}}
		}
		txn.Success = append(txn.Success, op)
	}
	return txn
}

func reads(batch []step) *pb.TxnRequest {
	txn := &pb.TxnRequest{}
	for _, s := range batch {
		txn.Success = append(txn.Success, readKey(s.Key, 0))
	}
	return txn
}

func readKey(key []byte, revision int64) *pb.RequestOp {
	read := &pb.RangeRequest{Key: key, Revision: revision}
	return &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: read}}
}
