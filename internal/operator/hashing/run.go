package hashing

import (
	"context"
	"errors"
	"fmt"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

var errCompactedMeanwhile = errors.New("the history was compacted during the comparison")

// target is a member to hash, with the revision that it last reported.
type target struct {
	process  process
	client   etcd.Client
	revision int64
}

// Prepare returns the call that carries out a task. It can take minutes, so run it in the background.
func (s *Scheduler) Prepare(
	c *state.Cluster, task state.HashTask, connect func(*state.Cluster, state.Member) (etcd.Client, error),
) (func(context.Context) error, error) {
	var targets []target
	for _, id := range task.Members {
		m := *c.MemberByID(id)
		client, err := connect(c, m)
		if err != nil {
			return nil, err
		}
		targets = append(targets, target{processOf(m), client, m.Probe.Revision})
	}
	if s.results == nil {
		s.results = map[string]*result{}
	}
	r := &result{}
	s.results[task.Key] = r
	return func(ctx context.Context) error {
		found, err := hashInTurn(ctx, targets, task.Method, task.Revision)
		r.Store(&found)
		return err
	}, nil
}

// hashInTurn hashes one member at a time, so that the others keep applying writes.
func hashInTurn(ctx context.Context, targets []target, method state.HashMethod, revision int64) (hashes, error) {
	found := hashes{}
	for _, t := range targets {
		h, err := t.computeHash(ctx, method, revision)
		if method == state.HashOneWrite && errors.Is(err, etcd.ErrAnswerTooLarge) {
			return reachedRevisions(ctx, targets, revision)
		}
		if err != nil {
			return nil, fmt.Errorf("hash the data: %w", err)
		}
		found[t.process] = state.Hash{Value: h.Value, Revision: h.Revision, Compacted: h.Compacted}
		if h.Compacted != found[targets[0].process].Compacted {
			return nil, errCompactedMeanwhile
		}
	}
	return found, nil
}

// reachedRevisions stands in for a write that is too large to read, so that a member that lacks it is still found.
func reachedRevisions(ctx context.Context, targets []target, revision int64) (hashes, error) {
	found := hashes{}
	for _, t := range targets {
		reached, err := t.catchUp(ctx, revision)
		if err != nil {
			return nil, fmt.Errorf("compare the revisions: %w", err)
		}
		found[t.process] = state.Hash{Revision: reached}
	}
	return found, nil
}

func (t target) computeHash(ctx context.Context, method state.HashMethod, revision int64) (etcd.Hash, error) {
	switch method {
	case state.HashAllData:
		return t.hashUpTo(ctx, revision)
	case state.HashOrUseCache:
		return t.client.HashKV(ctx, revision)
	case state.HashOneWrite:
		return t.hashWrite(ctx, revision)
	default:
		return etcd.Hash{}, fmt.Errorf("unknown method %d", method)
	}
}

// hashWrite hashes the write at a revision. A member that lacks it returns only its latest revision.
func (t target) hashWrite(ctx context.Context, revision int64) (h etcd.Hash, err error) {
	if h.Revision, err = t.catchUp(ctx, revision); err == nil && h.Revision == revision {
		h.Value, err = t.client.HashWrite(ctx, revision)
	}
	return h, err
}

// hashUpTo hashes the data up to a revision that some member has reported, or all of it if this member lacks that one.
func (t target) hashUpTo(ctx context.Context, revision int64) (etcd.Hash, error) {
	revision, err := t.catchUp(ctx, revision)
	if err != nil {
		return etcd.Hash{}, err
	}
	if compacted, _ := t.client.Compacted(ctx, revision); !compacted || revision == 1 {
		return t.client.HashKV(ctx, revision)
	}
	// For the revision of a compaction, etcd returns the hash that it cached then (server/storage/mvcc/hash.go).
	h, err := t.client.HashKV(ctx, 0)
	if err == nil && h.Revision != revision {
		err = errCompactedMeanwhile
	}
	return h, err
}

// catchUp returns the revision, which some member has reported, or this member's latest if it lacks that one.
// Invariant: a member that only lags is never taken for one that has lost writes. After a linearizable read, it has
// applied every entry that any member had applied before.
func (t target) catchUp(ctx context.Context, revision int64) (int64, error) {
	if t.revision >= revision {
		return revision, nil
	}
	if err := t.client.Read(ctx); err != nil {
		return 0, err
	}
	status, err := t.client.Status(ctx)
	return min(revision, status.Revision), err
}
