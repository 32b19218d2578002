//go:build integration

package undo

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/test/scope"
)

func TestUndo_Cases(t *testing.T) {
	t.Parallel()
	shared := newWorld(t, scope.EtcdMinor(), "--max-request-bytes=65536")

	t.Run("live leases are kept, and expired ones are counted", func(t *testing.T) {
		w := shared.in(t)
		live, early, late := w.grant(), w.grant(), w.grant()
		w.put("/l/early", "1", clientv3.WithLease(early))
		w.put("/l/late", "2", clientv3.WithLease(late))
		w.put("/l/live", "3", clientv3.WithLease(live))
		w.put("/l/taken", "4", clientv3.WithLease(early))
		revision := w.put("/l/plain", "5")
		w.deletePrefix("/l/")
		w.revoke(early)
		w.put("/l/taken", "by a new owner")
		r := back("/l/", revision)
		r.DeleteNew = true
		p := w.plan(r)
		w.revoke(late)
		result := w.apply(p)
		if p.Counts != [actions]int64{Create: 3, SkipExpired: 2} || result.Counts != [outcomes]int64{Written: 2, LeaseExpired: 1} {
			t.Errorf("planned %v, and got %v", p.Counts, result.Counts)
		}
		w.holds("/l/", map[string]held{"/l/live": {"3", int64(live)}, "/l/plain": {"5", 0}, "/l/taken": {"by a new owner", 0}})
	})

	t.Run("a copy has no leases, and leaves the original alone", func(t *testing.T) {
		w := shared.in(t)
		w.put("/c/a", "old", clientv3.WithLease(w.grant()))
		r := back("/c/", w.put("/c/b", "old"))
		w.put("/c/a", "new")
		r.Into = []byte("/c-before/")
		w.apply(w.plan(r))
		w.holds("/c", map[string]held{
			"/c/a": {"new", 0}, "/c/b": {"old", 0}, "/c-before/a": {"old", 0}, "/c-before/b": {"old", 0},
		})
	})

	t.Run("batches shrink to the request limit, and a key that cannot fit is named", func(t *testing.T) {
		w := shared.in(t)
		long := "/s/" + strings.Repeat("k", 40<<10) // it fits in a put, but not twice
		w.put(long, "")
		revision := w.fill("/s/", 40, 4, strings.Repeat("v", 10<<10))
		want := w.keys("/s/", 0)
		delete(want, long)
		w.deletePrefix("/s/")
		result := w.apply(w.plan(back("/s/", revision)))
		if result.Counts != [outcomes]int64{Written: 40, TooLarge: 1} || result.Complete() || string(result.Examples[TooLarge][0]) != long {
			t.Errorf("got the outcomes %v", result.Counts)
		}
		w.holds("/s/", want)
	})

	t.Run("a write whose response is lost is no conflict", func(t *testing.T) {
		w := shared.in(t)
		revision := w.fill("/r/", 3, 3, "v")
		w.deletePrefix("/r/")
		p := w.plan(back("/r/", revision))
		var once sync.Once
		w.hook(func(_ any, send func() error) error {
			err := send()
			once.Do(func() { err = rpctypes.ErrGRPCTimeoutDueToLeaderFail })
			return err
		})
		if result := w.apply(p); result.Counts != [outcomes]int64{AlreadyDone: 3} {
			t.Errorf("got the outcomes %v", result.Counts)
		}
	})

	t.Run("a compaction after the preview does not matter", func(t *testing.T) {
		w := shared.in(t)
		revision := w.fill("/p/", 300, 100, "v")
		want := w.keys("/p/", 0)
		deleted := w.deletePrefix("/p/")
		p := w.plan(back("/p/", revision))
		w.compact(deleted)
		w.apply(p)
		w.holds("/p/", want)
	})

	t.Run("a compaction between two pages is refused with the oldest revision", func(t *testing.T) {
		w := shared.in(t)
		revision := w.fill("/m/", 2*firstPage, firstPage, "v")
		deleted := w.deletePrefix("/m/")
		w.compactAfterFirstPage(deleted)
		w.refuses(back("/m/", revision), fmt.Sprint("--revision ", deleted), "no EtcdArchive")
	})

	t.Run("what etcd cannot know is refused", func(t *testing.T) {
		w := shared.in(t)
		now := w.put("/f/a", "")
		w.refuses(back("/f/", now+1), fmt.Sprint("only at revision ", now))
		w.refuses(Request{Keys: under("/f/"), To: Target{Time: time.Now()}}, "etcd records no times")
		w.refuses(Request{Keys: under("/f/"), To: Target{Revision: now}, UnchangedSince: now + 1}, "--unchanged-since")
	})
}

func (w *world) compactAfterFirstPage(revision int64) {
	var once sync.Once
	w.hook(func(request any, send func() error) error {
		err := send()
		if r, isRange := request.(*pb.RangeRequest); !isRange || r.Limit > 0 {
			once.Do(func() { w.compact(revision) })
		}
		return err
	})
}

func TestUndo_ValuesLargerThanAResponse(t *testing.T) {
	t.Parallel()
	w := newWorld(t, scope.EtcdMinor())
	// The small values make the pages grow, until one is too large.
	w.fill("/a", firstPage, firstPage, "v")
	const large = maxResponse>>20 + 2
	revision := w.fill("/b", large, 1, strings.Repeat("v", 1<<20))
	w.deletePrefix("/")
	p := w.plan(back("/", revision))
	defer p.Close()
	if p.Counts != [actions]int64{Create: firstPage + large} {
		t.Errorf("planned %v", p.Counts)
	}
	if entries := w.history("/b", Target{}); len(entries) != large+1 || entries[large].Change.Deleted != large {
		t.Errorf("the history has %d entries, want %d puts and the deletion", len(entries), large)
	}
}

func TestUndo_TenantStaysInItsPrefix(t *testing.T) {
	t.Parallel()
	w := newWorld(t, scope.EtcdMinor(), "--bcrypt-cost=4")
	lease := w.grant()
	w.put("/mine/leased", "1", clientv3.WithLease(lease))
	revision := w.do(clientv3.OpPut("/mine/a", "2"), clientv3.OpPut("/other/a", "secret"))
	want := w.keys("/mine/", 0)
	w.deletePrefix("/")
	ctx, ok := t.Context(), func(_ any, err error) { w.must(err) }
	for _, name := range []string{"root", "tenant"} {
		ok(w.client.RoleAdd(ctx, name))
		ok(w.client.UserAdd(ctx, name, "password"))
		ok(w.client.UserGrantRole(ctx, name, name))
	}
	ok(w.client.RoleGrantPermission(ctx, "tenant", "/mine/", "/mine0", clientv3.PermissionType(clientv3.PermReadWrite)))
	ok(w.client.AuthEnable(ctx))
	client, err := clientv3.New(clientv3.Config{
		Endpoints: []string{w.server.URL()}, Username: "tenant", Password: "password", Logger: zap.NewNop(),
	})
	w.must(err)
	defer func() { _ = client.Close() }()
	tenant := (&world{client: client}).in(t)

	if entries := tenant.history("/mine/", Target{}); len(entries) != 3 || entries[1].Change.Count() != 1 || entries[2].Change.Deleted != 2 {
		t.Errorf("the tenant's history is %+v", entries)
	}
	tenant.planLikeAScan(revert("/mine/", revision+1, revision+1)).Close()
	tenant.apply(tenant.plan(back("/mine/", revision)))
	tenant.holds("/mine/", want)
	for _, prefix := range []string{"/other/", "/", ""} {
		_, planning := tenant.Plan(ctx, back(prefix, revision))
		_, reading := tenant.History(ctx, under(prefix), Target{}, time.Now())
		if !errors.Is(planning, rpctypes.ErrPermissionDenied) || !errors.Is(reading, rpctypes.ErrPermissionDenied) {
			t.Errorf("%q: got %v and %v, want both denied", prefix, planning, reading)
		}
	}
	err = tenant.changesInEtcd(ctx, under("/"), query.Span{First: 2, Last: revision})(func(query.Change) error { return nil })
	if !errors.Is(err, rpctypes.ErrPermissionDenied) {
		t.Errorf("a watch beyond the prefix: got %v, want it denied", err)
	}
}
