//go:build integration

package undo

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/test/etcdtest"
)

// tester is what testing.T and rapid.T share.
type tester interface {
	Helper()
	Fatalf(format string, args ...any)
	Context() context.Context
}

// world is a real etcd, with an ordinary client next to the code under test.
type world struct {
	*Cluster
	t      tester
	server *etcdtest.Server
	client *clientv3.Client
}

func newWorld(t *testing.T, minor string, flags ...string) *world {
	t.Helper()
	server := etcdtest.Start(t, minor, filepath.Join(t.TempDir(), "data"),
		append(flags, "--heartbeat-interval=10", "--election-timeout=100")...)
	return (&world{server: server, client: server.Client()}).in(t)
}

// in returns the same etcd for a subtest, without the hooks of an earlier one.
func (w *world) in(t tester) *world {
	return &world{Cluster: New(w.client), t: t, server: w.server, client: w.client}
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatalf("%v", err)
	}
}

// do runs a transaction, and returns the revision after it.
func (w *world) do(ops ...clientv3.Op) int64 {
	w.t.Helper()
	r, err := w.client.Txn(w.t.Context()).Then(ops...).Commit()
	w.must(err)
	return r.Header.Revision
}

func (w *world) put(key, value string, options ...clientv3.OpOption) int64 {
	w.t.Helper()
	return w.do(clientv3.OpPut(key, value, options...))
}

// fill writes numbered keys, a number of them in each revision.
func (w *world) fill(prefix string, keys, together int, value string) (revision int64) {
	w.t.Helper()
	for first := 0; first < keys; first += together {
		var puts []clientv3.Op
		for i := first; i < min(keys, first+together); i++ {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("%s%05d", prefix, i), value))
		}
		revision = w.do(puts...)
	}
	return revision
}

func (w *world) deletePrefix(prefix string) int64 {
	w.t.Helper()
	return w.do(clientv3.OpDelete(prefix, clientv3.WithPrefix()))
}

func (w *world) compact(revision int64) {
	w.t.Helper()
	_, err := w.client.Compact(w.t.Context(), revision, clientv3.WithCompactPhysical())
	w.must(err)
}

func (w *world) grant() clientv3.LeaseID {
	w.t.Helper()
	lease, err := w.client.Grant(w.t.Context(), 3600)
	w.must(err)
	return lease.ID
}

func (w *world) revoke(lease clientv3.LeaseID) {
	w.t.Helper()
	_, err := w.client.Revoke(w.t.Context(), lease)
	w.must(err)
}

// held is the content of a key.
type held struct {
	Value string
	Lease int64
}

// keys returns a prefix at a revision, or now for 0.
func (w *world) keys(prefix string, revision int64) map[string]held {
	w.t.Helper()
	r, err := w.client.Get(w.t.Context(), prefix, clientv3.WithPrefix(), clientv3.WithRev(revision))
	w.must(err)
	all := map[string]held{}
	for _, kv := range r.Kvs {
		all[string(kv.Key)] = held{Value: string(kv.Value), Lease: kv.Lease}
	}
	return all
}

func (w *world) holds(prefix string, want map[string]held) {
	w.t.Helper()
	if diff := cmp.Diff(want, w.keys(prefix, 0)); diff != "" {
		w.t.Fatalf("the keys below %q (-want +got):\n%.2000s", prefix, diff)
	}
}

func under(prefix string) query.Range { return query.Range{Prefix: []byte(prefix)} }

func back(prefix string, revision int64) Request {
	return Request{Keys: under(prefix), To: Target{Revision: revision}}
}

func (w *world) plan(r Request) *Plan {
	w.t.Helper()
	p, err := w.Plan(w.t.Context(), r)
	w.must(err)
	return p
}

func (w *world) apply(p *Plan) Result {
	w.t.Helper()
	defer p.Close()
	result, err := w.Apply(w.t.Context(), p)
	w.must(err)
	return result
}

// refuses checks that there is no plan, and that the error has all the parts.
func (w *world) refuses(r Request, parts ...string) {
	w.t.Helper()
	_, err := w.Plan(w.t.Context(), r)
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			w.t.Fatalf("got the error %v, want one with %q", err, part)
		}
	}
}

// hooked passes each request through a function, which decides whether and when it is sent.
type hooked struct {
	pb.KVClient
	around func(request any, send func() error) error
}

func (w *world) hook(around func(request any, send func() error) error) {
	w.kv = hooked{KVClient: w.kv, around: around}
}

func (h hooked) Range(ctx context.Context, r *pb.RangeRequest, o ...grpc.CallOption) (response *pb.RangeResponse, err error) {
	err = h.around(r, func() error {
		response, err = h.KVClient.Range(ctx, r, o...)
		return err
	})
	return response, err
}

// Txn is not canceled, so that no write arrives after the test has moved on.
func (h hooked) Txn(ctx context.Context, r *pb.TxnRequest, o ...grpc.CallOption) (response *pb.TxnResponse, err error) {
	err = h.around(r, func() error {
		response, err = h.KVClient.Txn(context.WithoutCancel(ctx), r, o...)
		return err
	})
	return response, err
}

// traffic counts reads and transactions, and the bytes of their responses.
type traffic struct {
	pb.KVClient
	requests, bytes atomic.Int64
}

func (w *world) count() *traffic {
	counted := &traffic{KVClient: w.kv}
	w.kv = counted
	return counted
}

func (c *traffic) add(response proto.Message) {
	c.requests.Add(1)
	c.bytes.Add(int64(proto.Size(response)))
}

func (c *traffic) Range(ctx context.Context, r *pb.RangeRequest, o ...grpc.CallOption) (*pb.RangeResponse, error) {
	response, err := c.KVClient.Range(ctx, r, o...)
	c.add(response)
	return response, err
}

func (c *traffic) Txn(ctx context.Context, r *pb.TxnRequest, o ...grpc.CallOption) (*pb.TxnResponse, error) {
	response, err := c.KVClient.Txn(ctx, r, o...)
	c.add(response)
	return response, err
}
