//go:build integration

package archiver

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
	"github.com/quorate/quorate/test/verdict"
)

const long = 2 * time.Minute

// archived runs an archiver for a server until the returned function stops it.
func archived(t *testing.T, s *etcdtest.Server, storage store.Store, edits ...func(*Options)) (a *Archiver, end func()) {
	t.Helper()
	a = newArchiver(t, s, storage, edits...)
	return a, running(t, a)
}

func newArchiver(t *testing.T, s *etcdtest.Server, storage store.Store, edits ...func(*Options)) *Archiver {
	t.Helper()
	a, err := New(Options{
		Client: s.Client(), Metrics: []string{s.URL() + "/metrics"}, Store: storage, Work: t.TempDir(),
		Interval: 300 * time.Millisecond, Buffer: 1 << 30, Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, edit := range edits {
		edit(&a.Options)
	}
	a.pollInterval = 100 * time.Millisecond
	return a
}

func running(t *testing.T, a *Archiver) (end func()) {
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- a.Run(ctx) }()
	end = func() {
		t.Helper()
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("the archiver failed: %v", err)
		}
		ended <- nil // end may be called twice
	}
	t.Cleanup(end)
	return end
}

// reaches waits until the store has everything up to a revision.
func reaches(t *testing.T, a *Archiver, revision int64) {
	t.Helper()
	for end := time.Now().Add(long); a.State().Revision < revision; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			verdict.TimedOut(t, "revision %d is not archived: %+v", revision, a.State())
		}
	}
}

// everything returns a server's keys at a revision, with their metadata.
func everything(t *testing.T, c *clientv3.Client, revision int64) []string {
	t.Helper()
	r, err := c.Get(t.Context(), "\x00", clientv3.WithFromKey(), clientv3.WithRev(revision))
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, kv := range r.Kvs {
		all = append(all, kv.String())
	}
	return all
}

// work makes the given number of random writes and returns the last revision.
func work(t *testing.T, c *clientv3.Client, random *rand.Rand, writes int) int64 {
	t.Helper()
	ctx := t.Context()
	lease, err := c.Grant(ctx, 3600)
	if err != nil {
		t.Fatal(err)
	}
	short, err := c.Grant(ctx, 1) // it may expire between these writes, and delete its keys
	if err != nil {
		t.Fatal(err)
	}
	key := func() string { return fmt.Sprintf("/registry/%03d", random.IntN(200)) }
	var ops []clientv3.Op
	for range writes {
		k := key()
		switch random.IntN(8) {
		case 0:
			ops = []clientv3.Op{clientv3.OpDelete(k)}
		case 1:
			ops = []clientv3.Op{clientv3.OpDelete(k, clientv3.WithRange(k+"0"))}
		case 2:
			ops = []clientv3.Op{clientv3.OpPut(k, "kept", clientv3.WithLease(lease.ID))}
		case 3: // one key twice in a revision
			ops = []clientv3.Op{
				clientv3.OpTxn(nil, []clientv3.Op{clientv3.OpPut(k, "for a moment")}, nil),
				clientv3.OpTxn(nil, []clientv3.Op{clientv3.OpDelete(k)}, nil), clientv3.OpPut(k+"/other", ""),
			}
		case 4:
			_, _ = c.Put(ctx, k, "short", clientv3.WithLease(short.ID)) // the lease may have expired
			continue
		default:
			ops = []clientv3.Op{clientv3.OpPut(k, fmt.Sprint(random.Uint64()))}
		}
		if _, err := c.Txn(ctx).Then(ops...).Commit(); err != nil {
			t.Fatal(err)
		}
	}
	_, _ = c.Revoke(ctx, short.ID) // unless it has expired, it would add a revision after the last one
	r, err := c.Put(ctx, "/last", "")
	if err != nil {
		t.Fatal(err)
	}
	return r.Header.Revision
}

// restored runs a server on a state of the archive.
func restored(t *testing.T, minor string, storage store.Store, target archive.Target, flags ...string) (*etcdtest.Server, archive.Point) {
	t.Helper()
	p, err := archive.Find(t.Context(), storage, target)
	if err != nil {
		t.Fatal(err)
	}
	out := filepath.Join(t.TempDir(), "snapshot.db")
	if _, err := archive.Build(t.Context(), storage, p, t.TempDir(), out); err != nil {
		t.Fatal(err)
	}
	return etcdtest.Restore(t, minor, out, flags...), p
}

func TestRestore_AnyRevision(t *testing.T) {
	t.Parallel()
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(1, uint64(len(minor))))
			source := etcdtest.Start(t, minor, filepath.Join(t.TempDir(), "data"))
			c := source.Client()
			work(t, c, random, 100) // before the archive begins
			storage, err := store.NewDirectory(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			a, end := archived(t, source, storage)
			truth := map[int64][]string{}
			for range 3 {
				revision := work(t, c, random, 300)
				truth[revision] = everything(t, c, revision)
				reaches(t, a, revision)
				if _, err := c.Compact(t.Context(), revision-50); err != nil {
					t.Fatal(err)
				}
			}
			end()
			for revision, want := range truth {
				again, _ := restored(t, minor, storage, archive.Target{Revision: revision})
				if diff := cmp.Diff(want, everything(t, again.Client(), 0)); diff != "" {
					t.Errorf("revision %d: %s", revision, diff)
				}
			}
		})
	}
}

// Each restore and recovery raises the revision, and etcdutl does that with a record that has no key.
func TestRestore_OfRestoredCluster(t *testing.T) {
	t.Parallel()
	minor := scope.EtcdMinor()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	server := etcdtest.Start(t, minor, filepath.Join(t.TempDir(), "data"))
	for restores := range 3 {
		storage, err := store.NewDirectory(t.TempDir())
		must(err)
		puts(t, server.Client(), 10)
		taken(t, server.Client(), minor, storage, true)
		point, err := archive.Find(t.Context(), storage, archive.Target{})
		must(err)
		database := filepath.Join(t.TempDir(), "new.db")
		built, err := archive.BuildDatabase(t.Context(), storage, point, t.TempDir(), database)
		must(err)
		if has, err := datadir.Digest(database); has != built.Digest || built.Keys != has.Keys {
			t.Fatalf("after %d restores the database has %+v (%v), and the next restore expects %+v", restores, has, err, built)
		}
		server = etcdtest.Restore(t, minor, database, "--skip-hash-check", "--bump-revision=1000", "--mark-compacted")
	}
}
