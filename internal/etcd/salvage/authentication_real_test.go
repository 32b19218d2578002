//go:build integration

package salvage_test

import (
	"context"
	"slices"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/etcd/localetcd"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/test/scope"
)

// Users that the operator managed in the old data are removed.
func TestSalvage_AppliesCurrentAuthentication(t *testing.T) {
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			w := newWorld(t, minor)
			w.start("a")
			w.addRoot("ann")
			w.addRoot("web.former", "quorate:web.former", "quorate-password:web.former:0")
			w.Kill("a")
			job := w.job("a")
			job.Authentication = salvage.Authentication{Enabled: true, ClientHasAllPermissions: true}
			w.salvage(job)
			server := localetcd.Server{Program: job.Etcd, Dir: job.Target, FirstPort: job.FirstPort}
			w.must(server.Serve(w.ctx(), func(ctx context.Context) error {
				c, err := clientv3.New(clientv3.Config{
					Endpoints: []string{server.ClientURL()}, Username: "ann", Password: "secret", Logger: zap.NewNop(),
				})
				if err != nil {
					return err
				}
				defer func() { _ = c.Close() }()
				if status, err := c.AuthStatus(ctx); err != nil || !status.Enabled {
					t.Errorf("authentication is not on: %v", err)
				}
				if list, err := c.UserList(ctx); err != nil || !slices.Equal(list.Users, []string{"ann", "client", "root"}) {
					t.Errorf("the users are %v: %v", list, err)
				}
				if list, err := c.RoleList(ctx); err != nil || !slices.Equal(list.Roles, []string{"quorate:client", "quorate:root"}) {
					t.Errorf("the roles are %v: %v", list, err)
				}
				if _, err := c.Authenticate(ctx, "root", ""); err == nil {
					t.Error("root can authenticate with an empty password")
				}
				return nil
			}))
		})
	}
}

// The operator had enabled authentication, but the spec no longer does.
func TestSalvage_DisablesManagedAuthentication(t *testing.T) {
	w := newWorld(t, scope.EtcdMinor())
	w.start("a")
	keys := w.write("a", 3)
	w.addRoot("root", "quorate:root")
	_, err := w.Client("a").AuthEnable(w.ctx())
	w.must(err)
	w.recovered("a")
	w.has(keys)
}

// addRoot adds a user with the role root, and some empty roles.
func (w *world) addRoot(name string, roles ...string) {
	w.t.Helper()
	c := w.Client("a")
	_, err := c.UserAdd(w.ctx(), name, "secret")
	w.must(err)
	_, err = c.UserGrantRole(w.ctx(), name, "root")
	w.must(err)
	for _, role := range roles {
		_, err = c.RoleAdd(w.ctx(), role)
		w.must(err)
	}
}
