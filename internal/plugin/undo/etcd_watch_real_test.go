//go:build integration

package undo

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/test/scope"
)

type countedWatches struct {
	pb.WatchClient
	atomic.Int32
}

func (c *countedWatches) Watch(ctx context.Context, o ...grpc.CallOption) (pb.Watch_WatchClient, error) {
	c.Add(1)
	return c.WatchClient.Watch(ctx, o...)
}

// A third watch would ask for fragments, which take etcd minutes if the keys are short.
func TestWatch_LargeDeletionComesWhole(t *testing.T) {
	t.Parallel()
	w := newWorld(t, scope.EtcdMinor())
	const keys = maxResponse>>20 + 1
	w.fill("/"+strings.Repeat("k", 1<<20), keys, 1, "")
	deletion := w.deletePrefix("/")
	watches, deleted := &countedWatches{WatchClient: w.watches}, 0
	w.watches = watches
	w.must(w.writesInEtcd(t.Context(), query.Range{}, query.Span{First: deletion, Last: deletion})(func(query.Key) error {
		deleted++
		return nil
	}))
	if deleted != keys || watches.Load() != 2 {
		t.Errorf("%d watches returned %d deletions, want 2 and %d", watches.Load(), deleted, keys)
	}
}
