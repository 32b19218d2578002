//go:build integration

package access

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// realMember passes all calls to etcd but the one that enables authentication, because this etcd has no TLS by which to
// identify the operator. Users cost the same without it.
type realMember struct {
	*etcd.Users

	o *operator
}

func (m realMember) Read(ctx context.Context, known *permissions.Store) (*permissions.Store, error) {
	if known != nil {
		known.Enabled = false
	}
	s, err := m.Users.Read(ctx, known)
	if err == nil {
		s.Enabled = true
		m.o.cluster.Status.ClusterID = new(metadata.FormatID(s.ClusterID))
	}
	return s, err
}

func (m realMember) Do(ctx context.Context, change permissions.Change) error {
	defer m.o.afterChange(change)
	return m.Users.Do(ctx, change)
}

func TestBatch_RealEtcdDeletesUserAmong500New(t *testing.T) {
	server := etcdtest.Start(t, scope.EtcdMinor(), t.TempDir())
	o := startOperator(t, world(user("admin.old")))
	o.Now = time.Now
	o.dial = func(etcd.Target) (Etcd, error) {
		users, err := etcd.DialUsers(etcd.Target{Address: strings.TrimPrefix(server.URL(), "http://")}, nil)
		return realMember{users, o}, err
	}
	member, err := o.dial(etcd.Target{})
	if err == nil {
		defer member.Close()
		_, err = member.Read(t.Context(), nil) // for the cluster ID
	}
	if err != nil {
		t.Fatal(err)
	}
	o.settle()

	o.addTenants(500)
	var deleted time.Time
	var kept time.Duration
	o.afterChange = func(change permissions.Change) {
		switch {
		case change.Kind == permissions.AddUser && change.User == "web.new-20":
			o.users, deleted = o.users[1:], time.Now()
		case change.Kind == permissions.DeleteUser:
			kept = time.Since(deleted)
		}
	}
	for kept == 0 {
		time.Sleep(min(o.reconcile(), next)) // as the work queue would
	}
	if t.Logf("the deleted user kept its access for %s", kept.Round(10*time.Millisecond)); kept > 5*time.Second {
		t.Error("want at most 5 s")
	}
}
