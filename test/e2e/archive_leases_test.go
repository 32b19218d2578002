//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/api/v1alpha1"
)

// The user is made by hand after the last write, so only the object with the users has it.
func TestRestore_LongLeasesAndHandMadeUser(t *testing.T) {
	t.Parallel()
	const sessions, tenHours = 100, 36000
	w := newWorld(t)
	c := w.create("demo", spec(1))
	c.ready()
	w.archive("demo", w.archiveVolume(), nil)
	etcd, err := c.members.Client(w.ctx, "demo-0")
	w.must(err)
	for i := range sessions {
		lease, err := etcd.Grant(w.ctx, tenHours)
		w.must(err)
		_, err = etcd.Put(w.ctx, fmt.Sprint("/sessions/", i), "", clientv3.WithLease(lease.ID))
		w.must(err)
	}
	c.etcdctl("demo-0", "user", "add", "by-hand:secret")
	w.eventually("waiting until the users are stored without a full copy", settle, func(context.Context) string {
		log, err := w.tryKubectl("logs", "deployment/demo-archiver")
		if !strings.Contains(log, "stored the users") {
			return fmt.Sprintf("the archiver's log is %q (%v)", log, err)
		}
		return ""
	})
	w.archived("demo")

	again := w.create("again", spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}}
	}))
	again.ready()
	if users := again.etcdctl("again-0", "user", "list"); !strings.Contains(users, "by-hand") {
		w.broken("the restored cluster has the users %q, want by-hand", users)
	}
	etcd, err = again.members.Client(w.ctx, "again-0")
	w.must(err)
	found, err := etcd.Get(w.ctx, "/sessions/", clientv3.WithPrefix())
	w.must(err)
	if found.Count != sessions {
		w.broken("the restored cluster has %d sessions, want %d", found.Count, sessions)
	}
	for _, kv := range found.Kvs {
		lease, err := etcd.TimeToLive(w.ctx, clientv3.LeaseID(kv.Lease))
		w.must(err)
		if lease.GrantedTTL != tenHours {
			w.broken("%s has a TTL of %d s, want %d s", kv.Key, lease.GrantedTTL, tenHours)
		}
	}
}
