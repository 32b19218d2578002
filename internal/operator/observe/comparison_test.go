package observe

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
		time.Second: hashRetry, 10 * time.Minute: 5 * time.Minute, 48 * time.Hour: time.Hour,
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
	readErr                               error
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
	return uint32(revision + r.skipped), nil
}

func TestCompareRevision_UnderLoad(t *testing.T) {
	for name, row := range map[string]struct {
		other   replica
		differs bool
	}{
		"it lags":                              {other: replica{revision: 7, pending: 5}},
		"it cannot catch up":                   {other: replica{revision: 7, readErr: context.DeadlineExceeded}},
		"it lacks the last revision":           {other: replica{revision: 8}, differs: true},
		"later writes hide a skipped revision": {other: replica{revision: 7, pending: 5, skipped: 1}, differs: true},
	} {
		got, err := compareRevision(t.Context(), []comparedMember{{&replica{revision: 9}, 9}, {&row.other, row.other.revision}})
		if got != row.differs || !errors.Is(err, row.other.readErr) {
			t.Errorf("%s: got %t and the error %v", name, got, err)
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
		got, err := hashInTurn(t.Context(), []comparedMember{{&replica{revision: 9}, 9}, {&row.other, row.other.revision}}, 0)
		if !errors.Is(err, row.err) || (dataHashes{hashes: got}).agree() == row.differs {
			t.Errorf("%s: got %v and the error %v, want a difference: %t, and %v", name, got, err, row.differs, row.err)
		}
	}
}

func TestReadComparison_RepeatedOnceIfRevisionsConflict(t *testing.T) {
	h := newHashed()
	observe := func(revisions ...int64) (hashedAt []int64) {
		c, clients := statetest.Formed(3).Build(), map[string]etcd.Client{}
		for i := range c.Members {
			m := &c.Members[i]
			m.Pod.AwaitsComparison, m.Probe.Revision, m.Probe.Applied, m.Probe.Committed = true, revisions[i], 100, 100
			clients[string(m.Pod.UID)] = &replica{revision: revisions[i]}
		}
		h.Etcd = clientsByPod(clients)
		h.readComparison(c)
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
