//go:build integration

package archiver

import (
	"crypto/rand"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// changed waits until the store has the users after a call that changed them, and returns the revision.
func (c *archivedCluster) changed(_ any, err error) int64 {
	c.t.Helper()
	c.must(nil, err)
	status, err := c.etcd.AuthStatus(c.t.Context())
	c.must(nil, err)
	etcdtest.Until(c.t, "the users are stored", func() bool {
		_, idx := indexOf(c.t, c.storage)
		return idx.NewestUsers().Authentication == status.AuthRevision
	})
	return status.Header.Revision
}

func (c *archivedCluster) restoresUsers(revision int64, want ...string) *clientv3.Client {
	c.t.Helper()
	again, p := restored(c.t, scope.EtcdMinor(), c.storage, archive.Target{Revision: revision})
	r, err := again.Client().UserList(c.t.Context())
	c.must(nil, err)
	if strings.Join(r.Users, " ") != strings.Join(want, " ") {
		c.t.Errorf("revision %d has the users %v, want %v", p.Path.Revision, r.Users, want)
	}
	return again.Client()
}

func (c *archivedCluster) expireAll() {
	c.t.Helper()
	c.must(archive.Expire(c.t.Context(), c.lineageStore(), archive.KeyChecks{}, time.Now().Add(time.Hour), time.Minute))
}

func TestArchiver_StoresUsersWithoutKeys(t *testing.T) {
	t.Parallel()
	c, ctx := newArchivedCluster(t), t.Context()
	large := make([]byte, 1<<20)
	_, _ = rand.Read(large) // it returns no error
	c.must(c.etcd.Put(ctx, "/large", string(large)))
	none := puts(t, c.etcd, 1)
	reaches(t, c.Archiver, none)
	_, before := indexOf(t, c.storage)

	puts(t, c.etcd, 1)
	c.must(c.etcd.UserAdd(ctx, "root", "first"))
	both := c.changed(c.etcd.UserAdd(ctx, "bob", "first"))
	puts(t, c.etcd, 1)
	c.must(c.etcd.UserDelete(ctx, "bob"))
	c.must(c.etcd.UserGrantRole(ctx, "root", "root"))
	c.changed(c.etcd.UserChangePassword(ctx, "root", "second"))
	if _, after := indexOf(t, c.storage); after.Bytes-before.Bytes > 20_000 || len(after.Fulls) != 1 {
		t.Errorf("the changes stored %d bytes, and there are %d full copies", after.Bytes-before.Bytes, len(after.Fulls))
	}
	c.restoresUsers(none)
	c.restoresUsers(both, "bob", "root")

	c.runRestoreTest()
	c.expireAll()
	if left := c.objects("users/"); len(left) > 0 {
		t.Errorf("the next copy has the users, but retention has left %v", left)
	}
	again := c.restoresUsers(0, "root")
	c.must(again.AuthEnable(ctx))
	c.must(again.Authenticate(ctx, "root", "second"))
}

// The log must not keep the users waiting for the end of its interval.
func TestArchiver_UsersDoNotWaitForInterval(t *testing.T) {
	t.Parallel()
	c := newArchivedCluster(t, func(o *Options) { o.Interval = time.Hour })
	puts(t, c.etcd, 1)
	c.changed(c.etcd.UserAdd(t.Context(), "bob", "first"))
	c.restoresUsers(0, "bob")
}

// No restore test builds a copy that would absorb the changes.
func TestArchiver_UsersOfIdleCluster(t *testing.T) {
	t.Parallel()
	c, ctx := newArchivedCluster(t), t.Context()
	c.must(c.etcd.UserAdd(ctx, "revoked", "first"))
	taken(t, c.etcd, scope.EtcdMinor(), c.storage, false)
	c.changed(c.etcd.UserAdd(ctx, "bob", "first"))
	c.changed(c.etcd.UserDelete(ctx, "revoked"))
	c.runRestoreTest()
	c.expireAll()
	c.restoresUsers(0, "bob")
	left := c.objects("users/")
	if len(left) != 1 {
		t.Fatalf("retention has left %v, want only the last change", left)
	}

	c.must(nil, c.lineageStore().Delete(ctx, left[0]))
	c.must(nil, c.lineageStore().Create(ctx, left[0], strings.NewReader("damaged")))
	p, err := archive.Find(ctx, c.storage, archive.Target{})
	c.must(nil, err)
	_, err = archive.Build(ctx, c.storage, p, t.TempDir(), filepath.Join(t.TempDir(), "out.db"))
	if !archive.IsRefusal(err) || !strings.Contains(err.Error(), left[0]) {
		t.Errorf("a restore without the last change returns %v, want a refusal that names it", err)
	}

	test := restoreTest(t, scope.EtcdMinor())
	if _, err := archive.BuildNextCopy(ctx, c.lineageStore(), archive.KeyChecks{}, t.TempDir(), test, true); err == nil {
		t.Error("the restore test did not notice the damage")
	}
	becomesWhole(t, c.Archiver, c.storage)
	c.restoresUsers(0, "bob")
	etcdtest.Until(t, "the copy has its description", func() bool {
		_, idx := indexOf(t, c.storage)
		return idx.NewestUsers().Sum == ""
	})
	c.runRestoreTest()
	c.expireAll()
	if left := append(c.objects("users/"), c.objects("damaged/")...); len(left) > 0 {
		t.Errorf("retention has left %v", left)
	}
}
