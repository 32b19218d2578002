//go:build integration

package etcd_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// The operator does not read its own changes back, so permissions.Store has to change exactly as etcd does.
func TestUsersStore_MatchesEtcd(t *testing.T) {
	read := permissions.Range{Key: "/a/", End: "/a0", Access: v1alpha1.AccessRead}
	write := permissions.Range{Key: "/a/", End: "/a0", Access: v1alpha1.AccessWrite}
	other := permissions.Range{Key: "/b/", End: "/b0", Access: v1alpha1.AccessReadWrite}
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			server := etcdtest.Start(t, minor, t.TempDir(), "--bcrypt-cost=4")
			users, err := etcd.DialUsers(etcd.Target{Address: strings.TrimPrefix(server.URL(), "http://")}, nil)
			if err != nil {
				t.Fatal(err)
			}
			defer users.Close()
			store, err := users.Read(t.Context(), nil)
			if err != nil {
				t.Fatal(err)
			}
			for _, wanted := range [][]permissions.User{
				{{Name: "a", Ranges: []permissions.Range{read}}, {Name: "b", All: true, Password: "one"}},
				{{Name: "a", Ranges: []permissions.Range{write, other}, Password: "one"}, {Name: "b", Password: "two"}},
				{{Name: "a", All: true}},
				nil,
			} {
				for _, change := range store.Changes(wanted) {
					if err := users.Do(t.Context(), change); err != nil {
						t.Fatal(err)
					}
					store.Apply(change)
					has, err := users.Read(t.Context(), nil)
					if diff := cmp.Diff(has, store, cmpopts.EquateEmpty()); diff != "" {
						t.Fatalf("after %s (%v; -etcd +ours):\n%s", change, err, diff)
					}
				}
				if again, _ := users.Read(t.Context(), store); again != store || len(store.Changes(wanted)) > 0 {
					t.Errorf("the users are read again or changed, although nothing differs: %v", store.Changes(wanted))
				}
			}
		})
	}
}
