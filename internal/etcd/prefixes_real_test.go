//go:build integration

package etcd_test

import (
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// The status warns about exactly the releases in which the role that the operator writes does not confine its user.
func TestEmptyRangeEnd_MatchesEtcd(t *testing.T) {
	tested := releases.Tested()
	for _, release := range tested {
		if releases.EmptyRangeEnd.Affects(release) {
			t.Errorf("the recommended release %s does not enforce prefixes", release)
		}
	}
	// This release passed the check below. hack/kube builds no earlier patch of 3.7 than the recommended one.
	if releases.EmptyRangeEnd.Affects("3.7.3") {
		t.Error("the table has the bug in 3.7.3, which enforces prefixes")
	}
	for _, release := range append(tested, scope.Choose(nil, []string{"3.5.35", "3.6.17"})...) {
		t.Run("etcd "+release, func(t *testing.T) {
			tenant := tenantWithNeighbor(t, etcdtest.Start(t, release, t.TempDir(), "--bcrypt-cost=4"))
			if _, err := tenant.Get(t.Context(), "/b/key"); err == nil || !strings.Contains(err.Error(), "permission denied") {
				t.Fatalf("an ordinary read of the neighbor's key: %v, want it denied", err)
			}
			emptyRangeEnd := []byte{2<<3 | 2, 0} // encoders leave out an empty field
			get, del := &etcdserverpb.RangeRequest{Key: []byte("/a/key")}, &etcdserverpb.DeleteRangeRequest{Key: []byte("/a/key")}
			get.ProtoReflect().SetUnknown(emptyRangeEnd)
			del.ProtoReflect().SetUnknown(emptyRangeEnd)
			kv := etcdserverpb.NewKVClient(tenant.ActiveConnection())
			read, readErr := kv.Range(t.Context(), get)
			deleted, err := kv.DeleteRange(t.Context(), del)
			if readErr != nil || err != nil {
				t.Fatal(readErr, err)
			}
			want := map[bool]int64{true: 1, false: 2}[!releases.EmptyRangeEnd.Affects(release)]
			t.Logf("the owner of one key read %d and deleted %d", read.Count, deleted.Deleted)
			if read.Count != want || deleted.Deleted != 1 { // a write is encoded again for the Raft log
				t.Errorf("want %d and 1", want)
			}
		})
	}
}

// tenantWithNeighbor writes /a/key and /b/key, and returns the client of a user that is restricted to /a/.
func tenantWithNeighbor(t *testing.T, server *etcdtest.Server) *clientv3.Client {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	_, err := server.Client().Txn(t.Context()).Then(clientv3.OpPut("/a/key", ""), clientv3.OpPut("/b/key", "")).Commit()
	check(err)
	users, err := etcd.DialUsers(etcd.Target{Address: strings.TrimPrefix(server.URL(), "http://")}, nil)
	check(err)
	defer users.Close()
	store, err := users.Read(t.Context(), nil)
	check(err)
	changes := store.Changes([]permissions.User{
		{Name: permissions.Root, All: true, Password: "root"},
		{Name: "a", Password: "a", Ranges: []permissions.Range{{Key: "/a/", End: "/a0", Access: v1alpha1.AccessReadWrite}}},
	})
	for _, change := range append(changes, permissions.Change{Kind: permissions.Enable}) {
		check(users.Do(t.Context(), change))
	}
	tenant, err := clientv3.New(clientv3.Config{Endpoints: []string{server.URL()}, Username: "a", Password: "a"})
	check(err)
	t.Cleanup(func() { _ = tenant.Close() })
	return tenant
}
