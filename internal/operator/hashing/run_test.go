package hashing

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
)

func TestComparisonRetry_BacksOff(t *testing.T) {
	for running, want := range map[time.Duration]time.Duration{
		time.Second: retryTime, 10 * time.Minute: 5 * time.Minute, 48 * time.Hour: time.Hour,
	} {
		c := statetest.Formed(3).Member(1, func(m *state.Member) { m.Pod.AwaitsComparison, m.Pod.RunningFor = true, running })
		if got := comparisonRetry(c.Build(), time.Time{}); got != want {
			t.Errorf("%s after the start, the retry comes after %s, want %s", running, got, want)
		}
	}
}

// replica is a member that applies its pending writes only for a linearizable read.
type replica struct {
	etcd.Client
	revision, pending, compacted, skipped int64
	readErr, writeErr                     error
}

func (r *replica) Read(context.Context) error {
	r.revision, r.pending = r.revision+r.pending, 0
	return r.readErr
}

func (r *replica) Status(context.Context) (etcd.Status, error) {
	return etcd.Status{Revision: r.revision}, nil
}

func (r *replica) HashKV(_ context.Context, revision int64) (etcd.Hash, error) {
	return etcd.Hash{Revision: revision, Compacted: r.compacted}, nil
}

func (r *replica) Compacted(_ context.Context, revision int64) (bool, error) {
	return revision <= r.compacted, nil
}

func (r *replica) HashWrite(_ context.Context, revision int64) (uint32, error) {
	return uint32(revision + r.skipped), r.writeErr
}

// pairWith returns a member at revision 9, and the other one.
func pairWith(other *replica) []target {
	return []target{{process{member: 1}, &replica{revision: 9}, 9}, {process{member: 2}, other, other.revision}}
}

func TestHashInTurn_OneWriteUnderLoad(t *testing.T) {
	for name, row := range map[string]struct {
		other   replica
		differs bool
	}{
		"it lags":                              {other: replica{revision: 7, pending: 5}},
		"it cannot catch up":                   {other: replica{revision: 7, readErr: context.DeadlineExceeded}},
		"it lacks the last revision":           {other: replica{revision: 8}, differs: true},
		"later writes hide a skipped revision": {other: replica{revision: 7, pending: 5, skipped: 1}, differs: true},
	} {
		got, err := hashInTurn(t.Context(), pairWith(&row.other), state.HashOneWrite, 9)
		if got.allEqual() == row.differs || !errors.Is(err, row.other.readErr) {
			t.Errorf("%s: got %v and the error %v", name, got, err)
		}
	}
}

// After a mass deletion in an idle cluster, no later sample has a smaller revision to read.
func TestHashInTurn_WriteTooLargeToRead(t *testing.T) {
	for pending, differs := range map[int64]bool{0: true, 1: false, 5: false} {
		large := target{process{member: 3}, &replica{revision: 9, writeErr: etcd.ErrAnswerTooLarge}, 9}
		targets := slices.Insert(pairWith(&replica{revision: 8, pending: pending}), 1, large)
		got, err := hashInTurn(t.Context(), targets, state.HashOneWrite, 9)
		if err != nil || got.allEqual() == differs {
			t.Errorf("with %d pending writes, got %v and the error %v, want a difference: %t", pending, got, err, differs)
		}
	}
}

func TestHashInTurn_DiffersOnlyForLostWrites(t *testing.T) {
	for name, row := range map[string]struct {
		other   replica
		differs bool
		err     error
	}{
		"it lags":                     {other: replica{revision: 7, pending: 2}},
		"it lags while clients write": {other: replica{revision: 7, pending: 5}},
		"it has lost writes":          {other: replica{revision: 7}, differs: true},
		"it cannot catch up":          {other: replica{revision: 7, readErr: context.DeadlineExceeded}, err: context.DeadlineExceeded},
		"it was compacted meanwhile":  {other: replica{revision: 9, compacted: 4}, err: errCompactedMeanwhile},
	} {
		got, err := hashInTurn(t.Context(), pairWith(&row.other), state.HashAllData, 9)
		if !errors.Is(err, row.err) || got.allEqual() == row.differs {
			t.Errorf("%s: got %v and the error %v, want a difference: %t, and %v", name, got, err, row.differs, row.err)
		}
	}
}

func TestUpdate_RepeatedOnceIfRevisionsConflict(t *testing.T) {
	h := newWorld()
	h.operations.Start("demo", sampleKey, nil)
	h.begun = nil // the sample never ends, so it is not what finds the difference
	observe := func(revisions ...int64) (hashedAt []int64) {
		c, clients := statetest.Formed(3).Build(), map[string]etcd.Client{}
		for i := range c.Members {
			m := &c.Members[i]
			m.Pod.AwaitsComparison, m.Probe.Revision, m.Probe.Applied, m.Probe.Committed = true, revisions[i], 100, 100
			clients[string(m.Pod.UID)] = &replica{revision: revisions[i]}
		}
		h.reconcile(t, c, clients)
		h.finish()
		for _, m := range c.Members {
			if m.Hash != nil {
				hashedAt = append(hashedAt, m.Hash.Revision)
			}
		}
		return hashedAt
	}
	observe(7, 7, 7)
	for i, want := range [][]int64{nil, {9, 7, 9}, {9, 7, 9}} {
		if got := observe(9, 7, 9); !slices.Equal(got, want) {
			t.Errorf("observation %d has hashes at the revisions %v, want %v", i, got, want)
		}
	}
}
