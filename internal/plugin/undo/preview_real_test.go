//go:build integration

package undo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/test/scope"
)

// previews returns a plan whose preview has all the parts.
func (w *world) previews(r Request, parts ...string) *Plan {
	w.t.Helper()
	p := w.plan(r)
	var out strings.Builder
	w.must(p.Print(w.t.Context(), &out))
	for _, part := range parts {
		if !strings.Contains(out.String(), part) {
			w.t.Fatalf("want %q in:\n%s", part, &out)
		}
	}
	return p
}

func TestPreview_HidesNothing(t *testing.T) {
	t.Parallel()
	shared := newWorld(t, scope.EtcdMinor())

	t.Run("a reset lists later writes and neighbors", func(t *testing.T) {
		w := shared.in(t)
		w.put("/app/token", "revoked later")
		w.put("/app2/balance", "41")
		before := w.fill("/app/stock/", 30, 30, "v")
		w.put("/elsewhere", "")
		w.deletePrefix("/app/stock/")
		written, deleted := w.put("/app2/balance", "42"), w.deletePrefix("/app/token")
		w.previews(back("/app", before), "later writes to 2 keys", "/app2/ (1 key)",
			fmt.Sprintf("  /app/token (deleted at revision %d)\n  /app2/balance (written at revision %d)", deleted, written)).Close()
	})

	t.Run("a mistyped prefix", func(t *testing.T) {
		w := shared.in(t)
		revision := w.put("/r/a", "")
		w.previews(back("/r/*", revision), "has no keys").Close()
		w.refuses(revert("/r/*", revision, revision), "nothing to revert")
		w.refuses(revert("/r/", revision, revision+1), "only at revision")
	})

	t.Run("no key is taken from its holder unless asked", func(t *testing.T) {
		w := shared.in(t)
		former, holder := w.grant(), w.grant()
		w.fill("/l/a", 20, 20, "v")
		w.put("/l/released", "", clientv3.WithLease(former))
		r := back("/l/", w.put("/l/leader", "n1", clientv3.WithLease(former)))
		w.deletePrefix("/l/")
		w.put("/l/leader", "n2", clientv3.WithLease(holder))
		w.put("/l/lock", "", clientv3.WithLease(holder))
		holders, err := w.Holders(t.Context(), r.To)
		if w.must(err); holders.Moved.Count != 1 || holders.Revived.Count != 1 || holders.Lost.Count != 1 {
			t.Errorf("the holders are %+v", holders)
		}
		r.DeleteNew = true
		now := w.keys("/l/l", 0)
		w.apply(w.previews(r, "2 keys that a live lease holds", "  /l/leader (", `/l/released = ""`+leaseMark(int64(former))))
		w.holds("/l/l", now)
		r.Leases = TakeLeases
		w.apply(w.plan(r))
		w.holds("/l/l", map[string]held{"/l/leader": {"n1", int64(former)}})
	})

	t.Run("the value of an expired key can be read and copied", func(t *testing.T) {
		w := shared.in(t)
		lease, value := w.grant(), strings.Repeat("v", 6000)
		r := back("/e/", w.put("/e/a", value, clientv3.WithLease(lease)))
		w.revoke(lease)
		w.previews(r, "expired", "  /e/a").Close()
		r.ShowAll = true
		p := w.previews(r, value)
		var out strings.Builder
		var line jsonStep
		w.must(p.PrintJSON(t.Context(), &out))
		if w.must(json.Unmarshal([]byte(out.String()), &line)); string(line.Past.ValueBase64) != value || line.Present != nil {
			t.Errorf("printed %s", &out)
		}
		w.apply(p)
		r.Into = []byte("/e-copy/")
		w.apply(w.plan(r))
		w.holds("/e/", map[string]held{})
		w.holds("/e-", map[string]held{"/e-copy/a": {Value: value}})
	})

	t.Run("leases are checked concurrently", func(t *testing.T) {
		w := shared.in(t)
		together := &barrier{LeaseClient: w.leases}
		for i := range leasesInFlight {
			w.put(fmt.Sprint("/many/", i), "", clientv3.WithLease(w.grant()))
			together.arrived.Add(1)
		}
		w.leases = together
		w.previews(back("/many/", w.deletePrefix("/many/")-1), fmt.Sprint(leasesInFlight, " to create")).Close()
	})
}

// barrier answers no request before all have arrived.
type barrier struct {
	pb.LeaseClient
	arrived sync.WaitGroup
}

func (b *barrier) LeaseTimeToLive(ctx context.Context, r *pb.LeaseTimeToLiveRequest, o ...grpc.CallOption) (*pb.LeaseTimeToLiveResponse, error) {
	b.arrived.Done()
	all, reached := context.WithCancel(ctx)
	go func() { b.arrived.Wait(); reached() }()
	if <-all.Done(); ctx.Err() != nil {
		return nil, errors.New("the requests came one at a time")
	}
	return b.LeaseClient.LeaseTimeToLive(ctx, r, o...)
}

// Each round deletes and restores the same keys, so the database grows until the plan must be refused.
func TestUndo_NeverFillsTheQuota(t *testing.T) {
	t.Parallel()
	for minor, size := range map[string]int{"3.5": 100 << 10, "3.6": 2100, "3.7": 300} {
		t.Run(minor, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, minor, fmt.Sprint("--quota-backend-bytes=", 16<<20))
			w.Metrics = func(context.Context) ([]byte, error) {
				r, err := http.Get(w.server.URL() + "/metrics")
				w.must(err)
				defer func() { _ = r.Body.Close() }()
				return io.ReadAll(r.Body)
			}
			w.fill("/d/", 2<<20/size, min(batchKeys, batchBytes/size), strings.Repeat("v", size))
			for round := 0; ; round++ {
				deleted := w.deletePrefix("/d/")
				p := w.plan(revert("/d/", deleted, deleted))
				_, err := w.Apply(t.Context(), p)
				p.Close()
				_, overQuota := errors.AsType[*QuotaError](err)
				if overQuota && round > 0 {
					break
				}
				w.must(err)
			}
			w.holds("/d/", map[string]held{})
			w.put("/other", "clients can still write")
		})
	}
}
