//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/etcd"
)

// createTenants creates users with a prefix each. etcd hashes their passwords at its default cost.
func (c *cluster) createTenants(count int) {
	c.t.Helper()
	for i := range count {
		c.createUser(fmt.Sprint("tenant-", i), c, may(v1alpha1.AccessReadWrite, fmt.Sprintf("/%d/", i)))
	}
}

// etcdUsers returns the users that demo-0 has.
func (c *cluster) etcdUsers(ctx context.Context) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	member, err := c.members.Client(ctx, "demo-0")
	if err != nil {
		return nil, err
	}
	list, err := member.UserList(ctx)
	if err != nil {
		return nil, err
	}
	return list.Users, nil
}

// readyUsers returns the etcd names of the EtcdUsers that are Ready.
func (w *world) readyUsers() (names []string) {
	w.t.Helper()
	var list v1alpha1.EtcdUserList
	w.must(w.Client.List(w.ctx, &list, client.InNamespace(w.namespace)))
	for _, u := range list.Items {
		if meta.IsStatusConditionTrue(u.Status.Conditions, v1alpha1.ConditionReady) {
			names = append(names, u.Namespace+"."+u.Name)
		}
	}
	return names
}

func (w *world) awaitReadyUsers(count int) {
	w.t.Helper()
	w.eventually("waiting until all users are Ready", 2*settle, func(context.Context) string {
		if ready := len(w.readyUsers()); ready < count {
			return fmt.Sprintf("%d of %d are", ready, count)
		}
		return ""
	})
}

// The test measures a time, so it is one of the quietTests. A pause makes the new users one batch.
func TestUser_DeletedDuringBatchLosesAccessAtOnce(t *testing.T) {
	const tenants = 500
	w := newWorld(t)
	c := w.create("demo", spec(1, permits(w.namespace)))
	w.createUser("old", c)
	c.ready()
	old := w.application("old", c).copied(c).etcd()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) })
	c.createTenants(tenants)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = nil })
	resumed := time.Now()
	w.eventually("waiting until the batch has begun", settle, func(ctx context.Context) string {
		if users, err := c.etcdUsers(ctx); len(users) < 10 {
			return fmt.Sprintf("etcd has %d users. %s", len(users), errorText(err))
		}
		return ""
	})
	_, err := old.Get(w.ctx, "key")
	w.must(err)

	user, err := w.user(w.ctx, "old")
	w.must(err)
	deleted := time.Now()
	w.must(w.Client.Delete(w.ctx, user))
	for ; !etcd.Forbidden(err); time.Sleep(50 * time.Millisecond) {
		w.must(w.ctx.Err())
		_, err = old.Get(w.ctx, "key")
	}
	kept := time.Since(deleted).Round(100 * time.Millisecond)
	users, err := c.etcdUsers(w.ctx)
	w.must(err)
	t.Logf("the deleted user kept its access for %s; etcd then had %d users", kept, len(users))
	if kept > 5*time.Second || len(users) >= tenants {
		t.Error("want at most 5 s, and before the batch ends")
	}
	w.awaitReadyUsers(tenants)
	t.Logf("all %d new users were Ready after %s", tenants, time.Since(resumed).Round(time.Second))
}

// The API server must store every user's status in the seconds that the member takes to start, because a restore does
// not wait for that. So the test is one of the quietTests.
func TestUser_NotReadyAfterRestoreBeforeEtcdHasIt(t *testing.T) {
	const tenants = 120
	w := newWorld(t)
	c := w.create("demo", spec(1, permits(w.namespace)))
	c.createTenants(tenants)
	w.awaitReadyUsers(tenants)
	former := *c.ready().Status.ClusterID
	w.archive("demo", w.archiveVolume(), nil)
	w.archived("demo")
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{
			From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, Replaces: &former, LeasedKeys: new(v1alpha1.LeasedKeysRestore),
		}
	})
	c.await("waiting until the restored data has replaced the old", func(obj *v1alpha1.EtcdCluster) string {
		if ptr.Deref(obj.Status.ClusterID, former) == former {
			return "the cluster ID is unchanged"
		}
		return ""
	})

	var serving time.Time
	mostDenied := 0
	w.eventually("waiting until etcd has all users", 2*settle, func(ctx context.Context) string {
		// A request waits for a member that is starting, so statuses that are read before it can be from before the start.
		if _, err := c.etcdUsers(ctx); err != nil {
			return err.Error()
		}
		ready := w.readyUsers() // before the users, because etcd only gains users
		users, err := c.etcdUsers(ctx)
		if err != nil {
			return err.Error()
		}
		if serving.IsZero() {
			serving = time.Now()
			if len(users) >= tenants {
				t.Fatal("etcd had all users at its first answer, so the test shows nothing")
			}
		}
		mostDenied = max(mostDenied, len(slices.DeleteFunc(ready, func(name string) bool { return slices.Contains(users, name) })))
		if len(users) < tenants+2 { // with root and client
			return fmt.Sprintf("it has %d", len(users))
		}
		return ""
	})
	t.Logf("etcd had all %d users after %s; up to %d were Ready before etcd had them", tenants,
		time.Since(serving).Round(time.Second), mostDenied)
	if mostDenied > 0 {
		t.Error("want none")
	}
	w.awaitReadyUsers(tenants)
}
