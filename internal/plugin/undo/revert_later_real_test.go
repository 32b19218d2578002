//go:build integration

package undo

import (
	"context"
	"io"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/stats"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/test/scope"
)

// received counts the bytes that etcd and the archive send.
type received struct{ atomic.Int64 }

func (r *received) Write(b []byte) (int, error) {
	r.Add(int64(len(b)))
	return len(b), nil
}

func (r *received) HandleRPC(_ context.Context, s stats.RPCStats) {
	if in, is := s.(*stats.InPayload); is {
		r.Add(int64(in.Length))
	}
}

func (*received) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context   { return ctx }
func (*received) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (*received) HandleConn(context.Context, stats.ConnStats)                       {}

func TestRevert_SkipsLaterPuts(t *testing.T) {
	t.Parallel()
	const puts, valueBytes = 5000, 1000
	storage := newStore(t)
	w := newWorld(t, scope.EtcdMinor())
	w.fill("/a/", 4, 4, "good")
	var mistake int64
	want := map[string]int64{}
	w.archiving(t, storage, func() {
		mistake = w.do(clientv3.OpDelete("/a/00000", clientv3.WithRange("/a/00003")), clientv3.OpPut("/a/00003", "bad"))
		for range puts {
			w.put("/a/hot", strings.Repeat("v", valueBytes))
		}
		want["/a/00001"] = w.put("/a/00001", "created again")
		w.put("/a/00002", "created, and deleted again")
		want["/a/00002"], want["/a/00003"] = w.deletePrefix("/a/00002"), w.deletePrefix("/a/00003")
	})

	// etcd's first response has 1,000 revisions.
	const mostBytes = puts * valueBytes / 2
	for _, source := range []string{"etcd", "the archive"} {
		var got received
		client, err := clientv3.New(clientv3.Config{
			Endpoints: []string{w.server.URL()}, Logger: zap.NewNop(),
			DialOptions: []grpc.DialOption{grpc.WithStatsHandler(&got)},
		})
		w.must(err)
		t.Cleanup(func() { _ = client.Close() })
		counted := &world{Cluster: New(client), t: t}
		if source != "etcd" {
			w.compact(want["/a/00003"])
			counted.Archive = func(ctx context.Context, q query.Request, out io.Writer) error {
				return w.readFrom(t, storage).Archive(ctx, q, io.MultiWriter(out, &got))
			}
		}
		p := counted.plan(revert("/a/", mistake, mistake))
		t.Cleanup(p.Close)
		conflicts := map[string]int64{}
		for _, s := range p.skipped[SkipWritten] {
			conflicts[string(s.Key)] = s.Changed
		}
		if diff := cmp.Diff(want, conflicts); diff != "" || p.Writes() != 1 {
			t.Errorf("from %s, the plan has %d writes, want 1. Its conflicts (-want +got):\n%s", source, p.Writes(), diff)
		}
		if got.Load() > mostBytes {
			t.Errorf("%s sent %d bytes, want at most %d", source, got.Load(), mostBytes)
		}
	}
}
