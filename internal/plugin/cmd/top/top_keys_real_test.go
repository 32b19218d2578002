//go:build integration

package top

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// meter counts what is asked of etcd. A request for which late returns true runs into its deadline.
type meter struct {
	pb.KVClient
	requests, bytes, largest int
	// counted is how many keys etcd has visited in its index.
	counted int64
	late    func(ctx context.Context, request any) bool
}

func (m *meter) add(response proto.Message) {
	size := proto.Size(response)
	m.requests, m.bytes, m.largest = m.requests+1, m.bytes+size, max(m.largest, size)
}

func (m *meter) Range(ctx context.Context, r *pb.RangeRequest, o ...grpc.CallOption) (*pb.RangeResponse, error) {
	if m.late != nil && m.late(ctx, r) {
		return nil, context.DeadlineExceeded
	}
	response, err := m.KVClient.Range(ctx, r, o...)
	m.add(response)
	m.counted += response.GetCount()
	return response, err
}

func (m *meter) Txn(ctx context.Context, r *pb.TxnRequest, o ...grpc.CallOption) (*pb.TxnResponse, error) {
	if m.late != nil && m.late(ctx, r) {
		return nil, context.DeadlineExceeded
	}
	response, err := m.KVClient.Txn(ctx, r, o...)
	m.add(response)
	for _, part := range response.GetResponses() {
		m.counted += part.GetResponseRange().GetCount()
	}
	return response, err
}

func metered(etcd *clientv3.Client) *meter {
	m := &meter{KVClient: pb.NewKVClient(etcd.ActiveConnection())}
	etcd.KV = clientv3.NewKVFromKVClient(m, etcd)
	return m
}

// fill spreads keys evenly over some prefixes. The format takes the prefix number and the key number.
func fill(t *testing.T, etcd clientv3.KV, format string, keys, prefixes, size, together int) {
	t.Helper()
	for first := 0; first < keys; first += together {
		var puts []clientv3.Op
		for i := first; i < min(keys, first+together); i++ {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf(format, i*prefixes/keys, i), strings.Repeat("v", size)))
		}
		if _, err := etcd.Txn(t.Context()).Then(puts...).Commit(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestGroupsOf_Cost(t *testing.T) {
	t.Parallel()
	server := etcdtest.Start(t, scope.EtcdMinor(), t.TempDir()+"/data")
	for name, c := range map[string]struct {
		format                         string
		keys, prefixes                 int
		groups, depth, requests, bytes int
		err                            error
	}{
		"many-prefixes":  {"t%03d/config/%06d", 60_000, 400, 400, 2, 45, 4 << 20, nil},
		"large-prefixes": {"t%d/config/%06d", 20_000, 4, 4, 2, 7, 40 << 10, nil},
		"tiny-prefixes":  {"t%03d/config/%06d", 1200, 600, 600, 2, 35, 200 << 10, nil},
		"lower-depth":    {"t%d/%06d/a", 3000, 3, 3, 1, 15, 100 << 10, nil},
		"leak":           {"t%d/%06d", 3000, 3, 3, 2, 6, 30 << 10, nil},
		"no-directories": {"%d-%06d", 3000, 1, mostGroups, 1, 45, 200 << 10, errManyGroups},
	} {
		t.Run(name, func(t *testing.T) {
			etcd, o := server.Client(), topOptions{prefix: "/" + name + "/", depth: 2}
			fill(t, etcd, o.prefix+c.format, c.keys, c.prefixes, 1, 128)
			m := metered(etcd)
			groups, err := groupsOf(t.Context(), etcd, &o, view.Member{Database: &view.Database{}})
			if !errors.Is(err, c.err) || len(groups) != c.groups || o.depth != c.depth {
				t.Fatalf("got %d groups at depth %d (%v), want %d at %d", len(groups), o.depth, err, c.groups, c.depth)
			}
			for _, g := range groups {
				if err == nil && g.keys != int64(c.keys/c.groups) {
					t.Fatalf("got %+v, want %d keys", g, c.keys/c.groups)
				}
			}
			t.Logf("%d requests, %d bytes, %d keys counted", m.requests, m.bytes, m.counted)
			if m.requests > c.requests || m.bytes > c.bytes || m.counted > 16*int64(c.keys) {
				t.Errorf("want at most %d requests, %d bytes, and each key counted 16 times", c.requests, c.bytes)
			}
		})
	}
}

func TestGroupsOf_SamplesFitTheirLimits(t *testing.T) {
	t.Parallel()
	etcd := etcdtest.Start(t, scope.EtcdMinor(), t.TempDir()+"/data", "--max-txn-ops=3").Client()
	fill(t, etcd, "/large/%d/%02d", 30, 3, 1<<20, 1)
	fill(t, etcd, "/small/%02d/%02d", 20, 20, 1, 3)
	m := metered(etcd)
	groups, err := groupsOf(t.Context(), etcd, &topOptions{depth: 2}, view.Member{Database: &view.Database{}})
	if err != nil || len(groups) != 23 || m.largest > mostBytes {
		t.Errorf("got %d groups (%v) and a response of %d bytes, want 23 and at most %d", len(groups), err, m.largest, mostBytes)
	}
}

// Small values let the transactions grow, and say nothing about the groups that follow.
func TestGroupsOf_LargeValuesAfterSmallOnes(t *testing.T) {
	t.Parallel()
	const size = 1 << 10
	etcd := etcdtest.Start(t, scope.EtcdMinor(), t.TempDir()+"/data").Client()
	fill(t, etcd, "/a/%02d/%02d", 21, 21, 1, 128)
	fill(t, etcd, "/b/%02d/%03d", mostSamples*sampled, mostSamples, size, 128)
	m, large := metered(etcd), view.Member{Version: "3.7.5", Database: &view.Database{InUse: 1 << 30}}
	groups, err := groupsOf(t.Context(), etcd, &topOptions{depth: 2}, large)
	// With etcd's largest values, 170 are 255 MiB.
	if err != nil || len(groups) != 21+mostSamples || m.largest > 170*size {
		t.Errorf("got %d groups (%v) and about %d values in one response, want at most 170", len(groups), err, m.largest/size)
	}
}

func TestWriteData_PrintsWhatItHasAtTheDeadline(t *testing.T) {
	t.Parallel()
	server := etcdtest.Start(t, scope.EtcdMinor(), t.TempDir()+"/data")
	fill(t, server.Client(), "/t%d/config/%04d", 1000, 5, 1, 128)
	for name, c := range map[string]struct {
		late   func(request any) bool
		within time.Duration
		keys   int
	}{
		"at once": {func(r any) bool { page, _ := r.(*pb.RangeRequest); return page.GetKeysOnly() }, findTime, 0},
		"while looking for keys": {func(r any) bool {
			page, _ := r.(*pb.RangeRequest)
			return page.GetKeysOnly() && string(page.Key) > "/t1"
		}, findTime, 400},
		"while sampling": {func(r any) bool { txn, _ := r.(*pb.TxnRequest); return len(txn.GetSuccess()) > 1 }, keysTime, 200},
	} {
		t.Run(name, func(t *testing.T) {
			etcd := server.Client()
			metered(etcd).late = func(ctx context.Context, request any) bool {
				if end, has := ctx.Deadline(); c.late(request) && (!has || time.Until(end) > c.within) {
					t.Errorf("the deadline %v leaves no time for the rest", end)
				}
				return c.late(request)
			}
			var out strings.Builder
			p := &cli.Plugin{}
			p.Out, p.Err = &out, &out
			err := writeData(t.Context(), p, etcd, view.Cluster{}, topOptions{depth: 2, rows: 20}, view.Member{Database: &view.Database{}})
			text := strings.Join(strings.Fields(out.String()), " ")
			for _, want := range []string{
				"Written most", fmt.Sprintf("all that were read %d ", c.keys), "the remaining keys: the request timed out",
				"of the file is free", "Leases: 0",
			} {
				if !strings.Contains(text, want) {
					t.Errorf("the output lacks %q (%v):\n%s", want, err, &out)
				}
			}
			if err == nil {
				t.Error("top succeeded with an incomplete table")
			}
		})
	}
}
