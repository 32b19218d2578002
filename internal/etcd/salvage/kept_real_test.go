//go:build integration

package salvage_test

import (
	"errors"
	"slices"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/scope"
)

// Writes that a watcher has seen may be lost. If it just continued, it would never notice. This error makes it read
// everything again.
func TestSalvage_OldRevisionsAreCompacted(t *testing.T) {
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			w := newWorld(t, minor)
			w.start("a")
			key := w.write("a", 1)[0]
			last, err := w.Client("a").Get(w.ctx(), key)
			w.must(err)
			c := w.recovered("a")
			_, err = c.Get(w.ctx(), key, clientv3.WithRev(last.Header.Revision))
			if !errors.Is(err, rpctypes.ErrCompacted) {
				t.Errorf("a read at the last revision of the lost cluster: error %v, want %v", err, rpctypes.ErrCompacted)
			}
			event := <-c.Watch(w.ctx(), key, clientv3.WithRev(last.Header.Revision+1))
			if !errors.Is(event.Err(), rpctypes.ErrCompacted) {
				t.Errorf("a watch that resumes from there: error %v, want %v", event.Err(), rpctypes.ErrCompacted)
			}
		})
	}
}

func TestSalvage_KeepsLeasesAndUsers(t *testing.T) {
	const hour = 3600
	w := newWorld(t, scope.EtcdMinor())
	w.start("a")
	ctx, c := w.ctx(), w.Client("a")
	lease, err := c.Grant(ctx, hour)
	w.must(err)
	_, err = c.Put(ctx, "leased", "", clientv3.WithLease(lease.ID))
	w.must(err)
	_, err = c.RoleAdd(ctx, "reader")
	w.must(err)
	_, err = c.UserAdd(ctx, "ann", "secret")
	w.must(err)
	_, err = c.UserGrantRole(ctx, "ann", "reader")
	w.must(err)

	c = w.recovered("a")
	ctx = w.ctx()
	left, err := c.TimeToLive(ctx, lease.ID, clientv3.WithAttachedKeys())
	w.must(err)
	if left.GrantedTTL != hour || left.TTL <= 0 || len(left.Keys) != 1 || string(left.Keys[0]) != "leased" {
		t.Errorf("the lease has %d s left of %d, and the keys %q", left.TTL, left.GrantedTTL, left.Keys)
	}
	user, err := c.UserGet(ctx, "ann")
	w.must(err)
	if !slices.Equal(user.Roles, []string{"reader"}) {
		t.Errorf("the user has the roles %q", user.Roles)
	}
}

// recovered kills the only member, salvages its data, and returns a client of the new cluster.
func (w *world) recovered(name string) *clientv3.Client {
	w.t.Helper()
	w.Kill(name)
	job := w.job(name)
	w.salvage(job)
	w.startRestored(job)
	return w.Client("new")
}
