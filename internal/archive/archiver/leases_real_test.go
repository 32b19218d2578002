//go:build integration

package archiver

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

const tenHours = 36000

// archivedCluster is an etcd with an archive that has begun. It answers requests for a TTL unless it is silent.
type archivedCluster struct {
	*Archiver
	t       *testing.T
	source  *etcdtest.Server
	etcd    *clientv3.Client
	storage store.Store
	end     func()
	silent  atomic.Bool
}

func newArchivedCluster(t *testing.T, edits ...func(*Options)) *archivedCluster {
	t.Helper()
	storage, err := store.NewDirectory(t.TempDir())
	c := &archivedCluster{t: t, storage: storage}
	c.must(nil, err)
	c.source = etcdtest.Start(t, scope.EtcdMinor(), filepath.Join(t.TempDir(), "data"))
	c.etcd = c.source.Client()
	c.start(edits...)
	reaches(t, c.Archiver, 1)
	return c
}

func (c *archivedCluster) must(_ any, err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// start runs another archiver, with an empty disk.
func (c *archivedCluster) start(edits ...func(*Options)) {
	c.Archiver, c.end = archived(c.t, c.source, c.storage, append(edits, func(o *Options) {
		o.Client.Lease = silencedLeases{o.Client.Lease, &c.silent}
	})...)
}

type silencedLeases struct {
	clientv3.Lease
	silent *atomic.Bool
}

func (s silencedLeases) TimeToLive(
	ctx context.Context, id clientv3.LeaseID, options ...clientv3.LeaseOption,
) (*clientv3.LeaseTimeToLiveResponse, error) {
	if s.silent.Load() {
		return nil, context.DeadlineExceeded
	}
	return s.Lease.TimeToLive(ctx, id, options...)
}

func (c *archivedCluster) lineageStore() store.Store {
	return store.Within(c.storage, c.State().Lineage)
}

// objects returns the names in a folder of the lineage.
func (c *archivedCluster) objects(folder string) (names []string) {
	c.t.Helper()
	objects, err := c.lineageStore().List(c.t.Context(), folder, nil)
	c.must(nil, err)
	for _, o := range objects {
		names = append(names, o.Name)
	}
	return names
}

func (c *archivedCluster) runRestoreTest() {
	c.t.Helper()
	c.must(archive.BuildNextCopy(c.t.Context(), c.lineageStore(), archive.KeyChecks{}, c.t.TempDir(),
		restoreTest(c.t, scope.EtcdMinor()), true))
}

// leaseKeys writes keys with a lease each, and returns the last revision once it is stored.
func (c *archivedCluster) leaseKeys(n int, seconds int64) (revision int64) {
	c.t.Helper()
	for range n {
		lease, err := c.etcd.Grant(c.t.Context(), seconds)
		c.must(nil, err)
		r, err := c.etcd.Put(c.t.Context(), fmt.Sprint("/sessions/", lease.ID), "", clientv3.WithLease(lease.ID))
		c.must(nil, err)
		revision = r.Header.Revision
	}
	reaches(c.t, c.Archiver, revision)
	return revision
}

// answer lets etcd answer, and stops the archiver once the store has late TTLs.
func (c *archivedCluster) answer() {
	c.t.Helper()
	before := len(c.objects("lease/"))
	c.silent.Store(false)
	etcdtest.Until(c.t, "the late TTLs are stored", func() bool {
		unanswered, _ := c.leases.count()
		return unanswered == 0 && len(c.objects("lease/")) > before
	})
	c.end()
}

func (c *archivedCluster) deleteLateTTLs() {
	for _, name := range c.objects("lease/") {
		c.must(nil, c.lineageStore().Delete(c.t.Context(), name))
	}
}

// restoresTTLs checks how many leases of a restored etcd have each TTL, and how many the restore warns about.
func (c *archivedCluster) restoresTTLs(revision int64, want map[int64]int, unknown int) {
	c.t.Helper()
	ctx, out := c.t.Context(), filepath.Join(c.t.TempDir(), "snapshot.db")
	p, err := archive.Find(ctx, c.storage, archive.Target{Revision: revision})
	c.must(nil, err)
	built, err := archive.Build(ctx, c.storage, p, c.t.TempDir(), out)
	c.must(nil, err)
	again, got := etcdtest.Restore(c.t, scope.EtcdMinor(), out).Client(), map[int64]int{}
	all, err := again.Leases(ctx)
	c.must(nil, err)
	for _, lease := range all.Leases {
		r, err := again.TimeToLive(ctx, lease.ID)
		c.must(nil, err)
		got[r.GrantedTTL]++
	}
	warns := strings.Contains(built.LeaseWarning(), fmt.Sprintf(" %d of ", unknown))
	if !maps.Equal(got, want) || built.UnknownTTLs != unknown || warns != (unknown > 0) {
		c.t.Errorf("revision %d has these leases by TTL: %v, and the warning %q. Want %v, with %d unknown",
			p.Path.Revision, got, built.LeaseWarning(), want, unknown)
	}
}

func TestRestore_KeepsLateTTLs(t *testing.T) {
	t.Parallel()
	for name, meanwhile := range map[string]func(*archivedCluster){
		"the cluster is idle":        func(*archivedCluster) {},
		"a restore test folds first": (*archivedCluster).runRestoreTest,
		"the archiver loses its disk": func(c *archivedCluster) {
			reaches(c.t, c.Archiver, puts(c.t, c.etcd, 1)) // a segment that uses no lease
			c.end()
			c.start()
			reaches(c.t, c.Archiver, 1)
		},
		"an EtcdBackup overtakes the log": func(c *archivedCluster) {
			c.end()
			puts(c.t, c.etcd, 1)
			taken(c.t, c.etcd, scope.EtcdMinor(), c.storage, false)
			c.start()
			reaches(c.t, c.Archiver, 1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newArchivedCluster(t)
			c.silent.Store(true)
			earlier := c.leaseKeys(2, tenHours)
			c.leaseKeys(3, tenHours)
			meanwhile(c)
			c.answer()
			c.restoresTTLs(earlier, map[int64]int{tenHours: 2}, 0)
			c.restoresTTLs(0, map[int64]int{tenHours: 5}, 0)
		})
	}
}

// A restore test can list the log without the object, and format 13 ignores that object.
func TestArchiver_RepeatsLateTTLsInNextSegment(t *testing.T) {
	t.Parallel()
	c := newArchivedCluster(t)
	c.silent.Store(true)
	c.leaseKeys(1, tenHours)
	c.silent.Store(false)
	etcdtest.Until(t, "the late TTL is stored", func() bool { return len(c.objects("lease/")) > 0 })
	reaches(t, c.Archiver, puts(t, c.etcd, 1))
	c.deleteLateTTLs()
	c.restoresTTLs(0, map[int64]int{tenHours: 1}, 0)
}

func TestRestore_CountsUnknownTTLs(t *testing.T) {
	t.Parallel()
	c := newArchivedCluster(t)
	c.leaseKeys(1, 60)
	c.silent.Store(true)
	c.leaseKeys(3, tenHours)
	c.end()
	c.restoresTTLs(0, map[int64]int{60: 4}, 3)
	c.runRestoreTest()
	c.restoresTTLs(0, map[int64]int{60: 4}, 3)
}

func TestArchiver_TakesTTLsFromCopy(t *testing.T) {
	t.Parallel()
	c := newArchivedCluster(t)
	c.silent.Store(true)
	c.leaseKeys(2, tenHours)
	c.end()
	lease, err := c.etcd.Grant(t.Context(), 7200)
	c.must(nil, err)
	c.must(c.etcd.Put(t.Context(), "/missed", "", clientv3.WithLease(lease.ID)))
	c.Archiver = newArchiver(t, c.source, c.storage, func(o *Options) {
		o.Client.Lease = silencedLeases{o.Client.Lease, &c.silent}
	})
	c.gap = errManyLeases.Error()
	running(t, c.Archiver)
	reaches(t, c.Archiver, puts(t, c.etcd, 1))
	c.restoresTTLs(0, map[int64]int{tenHours: 2, 7200: 1}, 0)
}

// This is a step in the upgrade notes. An archive of format 13 has no late TTLs, and its folded copies have 60 s instead.
func TestTakeSnapshot_CorrectsTTLsOfFormat13(t *testing.T) {
	t.Parallel()
	for name, writes := range map[string]int{"an idle cluster": 0, "a busy cluster": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newArchivedCluster(t)
			c.silent.Store(true)
			c.leaseKeys(3, tenHours)
			c.end()
			c.runRestoreTest()
			c.deleteLateTTLs()
			c.restoresTTLs(0, map[int64]int{60: 3}, 0)

			puts(t, c.etcd, writes)
			taken(t, c.etcd, scope.EtcdMinor(), c.storage, false)
			c.restoresTTLs(0, map[int64]int{tenHours: 3}, 0)
			c.start() // etcd still answers nothing
			reaches(t, c.Archiver, puts(t, c.etcd, 1))
			c.runRestoreTest()
			c.restoresTTLs(0, map[int64]int{tenHours: 3}, 0)
		})
	}
}
