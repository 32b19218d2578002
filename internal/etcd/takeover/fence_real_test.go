//go:build integration

package takeover_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/etcd/source"
)

func eachMinor(t *testing.T, test func(t *testing.T, minor string)) {
	for _, minor := range append(releases.Minors(), "3.4") {
		t.Run(minor, func(t *testing.T) {
			t.Parallel()
			test(t, minor)
		})
	}
}

// etcd did not design its alarm for this, so every minor version must prove it.
func TestFence_BlocksWritesUntilLifted(t *testing.T) {
	eachMinor(t, func(t *testing.T, minor string) {
		s, ctx, fence := newSource(t, minor, 1, nil), patiently(t), etcdid.FenceID(1)
		lease, err := s.root.Grant(ctx, 5)
		must(t, err)
		holding, release := context.WithCancel(ctx)
		defer release()
		_, err = s.root.KeepAlive(holding, lease.ID)
		must(t, err)
		revision := s.put("key", "value", clientv3.WithLease(lease.ID))
		s.fence(fence)
		s.fence(fence)
		release()
		fenced := func(when string) {
			t.Helper()
			errorOf := func(_ any, err error) error { return err }
			for call, err := range map[string]error{
				"put":         errorOf(s.root.Put(ctx, "key", "other")),
				"delete":      errorOf(s.root.Delete(ctx, "key")),
				"transaction": errorOf(s.root.Txn(ctx).Then(clientv3.OpDelete("key")).Commit()),
				"grant":       errorOf(s.root.Grant(ctx, 5)),
				"revoke":      errorOf(s.root.Revoke(ctx, lease.ID)),
				"compaction":  errorOf(s.root.Compact(ctx, revision)),
			} {
				if !errors.Is(err, rpctypes.ErrCorrupt) {
					t.Errorf("%s: a %s gives %v", when, call, err)
				}
			}
			r, err := s.root.Get(ctx, "key")
			must(t, err)
			if a := s.ask(); len(r.Kvs) != 1 || a.Revision != revision || len(a.Alarms) != 1 || !a.Fenced(fence) {
				t.Errorf("%s: the source has %v and answers %+v, want revision %d", when, r.Kvs, a, revision)
			}
		}
		time.Sleep(7 * time.Second)
		fenced("after the lease's TTL")
		s.crashAndRestart()
		fenced("after a crash")

		sources := source.NewClient(nil)
		if err := sources.Lift(ctx, s.access, s.id+1, fence); !errors.Is(err, source.ErrOtherCluster) {
			t.Errorf("lifting the fence of another cluster gives %v", err)
		}
		must(t, sources.Lift(ctx, s.access, s.id, etcdid.FenceID(2)))
		fenced("after another fence was lifted")
		must(t, sources.Lift(ctx, s.access, s.id, fence))
		s.put("other", "value")
		eventually(t, "the lease expires", func(ctx context.Context) error {
			if r, err := s.root.Get(ctx, "key"); err != nil || len(r.Kvs) > 0 {
				return errors.Join(err, errors.New("its key exists"))
			}
			return nil
		})
	})
}

// This is why any other alarm aborts a takeover, and why the revision is compared until the source stops.
func TestFence_FullDatabaseAllowsDeletesBefore36(t *testing.T) {
	eachMinor(t, func(t *testing.T, minor string) {
		s, ctx := newSource(t, minor, 1, nil, "--quota-backend-bytes=1000000"), patiently(t)
		s.put("key", "value")
		s.fence(etcdid.FenceID(1))
		if _, err := s.root.Put(ctx, "large", strings.Repeat("x", 1_000_000)); !errors.Is(err, rpctypes.ErrNoSpace) {
			t.Fatalf("a put above the quota gives %v", err)
		}
		_, err := s.root.Delete(ctx, "key")
		if alarms := s.ask().Alarms; (err == nil) != releases.Older(minor, "3.6") || len(alarms) != 2 {
			t.Errorf("a deletion gives %v with the alarms %v", err, alarms)
		}
	})
}

func TestSourcesWatch_AnswersUntilProcessExits(t *testing.T) {
	eachMinor(t, func(t *testing.T, minor string) {
		s, ctx := newSource(t, minor, 1, nil), patiently(t)
		s.protect()
		woken, member := make(chan string, 100), s.members[0]
		sources, withoutPassword := source.NewClient(func(c string) { woken <- c }), source.Access{URLs: s.access.URLs}
		defer sources.Forget("shop/demo")
		defer sources.Forget("shop/other")
		becomes := func(cluster string, id uint64, want source.Presence) {
			t.Helper()
			want.URL = member.ClientURL
			eventually(t, "the presence", func(ctx context.Context) error {
				if got := sources.Watch(ctx, cluster, withoutPassword, id); !slices.Equal(got, []source.Presence{want}) {
					return fmt.Errorf("it is %+v, want %+v", got, want)
				}
				return nil
			})
		}
		becomes("shop/other", s.id+1, source.Presence{})
		sources.Forget("shop/other")
		becomes("shop/demo", s.id, source.Presence{Answers: true, Proven: true, Revision: 1})
		lease, err := s.root.Grant(ctx, 600)
		must(t, err)
		revision := s.put("key", "value")
		becomes("shop/demo", s.id, source.Presence{Answers: true, Proven: true, Revision: revision})

		// A client's stream outlives the listener. It must have ended by the time the member counts as silent.
		stream, err := etcdserverpb.NewLeaseClient(s.root.ActiveConnection()).LeaseKeepAlive(ctx)
		must(t, err)
		served := func() bool {
			_ = stream.Send(&etcdserverpb.LeaseKeepAliveRequest{ID: int64(lease.ID)}) // Recv fails too
			_, err := stream.Recv()
			return err == nil
		}
		if !served() {
			t.Fatal("the lease is not renewed")
		}
		for len(woken) > 0 {
			<-woken
		}
		must(t, member.Signal(syscall.SIGTERM))
		if cluster := <-woken; cluster != "shop/demo" {
			t.Errorf("%s was woken", cluster)
		}
		// etcd 3.4 is only sometimes seen stopping before it falls silent. Later versions always are.
		got := sources.Watch(ctx, "shop/demo", withoutPassword, s.id)[0]
		switch serves := served(); {
		case got.Stopping != got.Answers, serves && !got.Answers:
			t.Errorf("after SIGTERM the presence is %+v, and a client is served: %t", got, serves)
		case minor != "3.4" && (!got.Stopping || !serves):
			t.Errorf("after SIGTERM the presence is %+v, want stopping and still serving (%t)", got, serves)
		}
		becomes("shop/demo", s.id, source.Presence{Proven: true, Revision: revision})
		if served() {
			t.Error("the member counts as silent, but still serves a client")
		}
		<-member.Done()
		must(t, member.Start())
		becomes("shop/demo", s.id, source.Presence{Answers: true, Proven: true, Revision: revision})

		must(t, member.Signal(syscall.SIGSTOP))
		time.Sleep(time.Second) // signals are asynchronous
		becomes("shop/other", s.id, source.Presence{Answers: true, Unidentified: true})
	})
}
