//go:build integration

package etcdmodel_test

import (
	"context"
	"crypto/tls"
	"os"
	"path/filepath"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdmodel"
	"github.com/quorate/quorate/test/scope"
)

func TestRealEtcd_Authentication(t *testing.T) {
	t.Parallel()
	for _, minor := range scope.EtcdMinors("3.6") {
		t.Run("etcd "+minor, func(t *testing.T) {
			t.Parallel()
			runAuthentication(t, newGuardedWorld(t, minor))
		})
	}
}

// guardedWorld has a member that authenticates by certificate, and a second cluster without TLS.
type guardedWorld struct {
	*realWorld
	plain       *realWorld
	ca          pki.Pair
	credentials *etcd.Credentials
	pool        *etcd.Pool
}

// names are the common names in the users' certificates.
var names = map[etcdmodel.User]string{
	etcdmodel.Root: "root", etcdmodel.Ordinary: "ordinary", etcdmodel.Stranger: "stranger",
}

func newGuardedWorld(t *testing.T, minor string) *guardedWorld {
	t.Helper()
	w := &guardedWorld{
		realWorld: newRealWorld(t, minor), plain: newRealWorld(t, minor), credentials: &etcd.Credentials{},
		ca: pkitest.CA(t, "clients", time.Now()),
	}
	w.pool = etcd.NewPool(etcd.PoolOptions{Credentials: w.credentials.Config})
	t.Cleanup(w.pool.Close)
	server := pkitest.Leaf(t, w.ca, time.Now(), "localhost")
	w.scheme = "https"
	w.flags = []string{
		"--client-cert-auth", "--trusted-ca-file=" + w.file("ca.crt", w.ca.Cert),
		"--cert-file=" + w.file("tls.crt", server.Cert), "--key-file=" + w.file("tls.key", server.Key),
	}
	(&scenario{T: t, world: w}).startAlone()
	(&scenario{T: t, world: w.plain}).startAlone()
	w.enable(clientv3.Config{Endpoints: []string{w.clientURL("a")}, TLS: w.config(etcdmodel.Root)})
	w.enable(clientv3.Config{Endpoints: []string{w.plain.clientURL("a")}})
	return w
}

func (w *guardedWorld) file(name string, content []byte) string {
	w.t.Helper()
	path := filepath.Join(w.cluster.Dir, name)
	if err := os.WriteFile(path, content, 0o600); err != nil {
		w.t.Fatal(err)
	}
	return path
}

// config returns a client TLS config with the user's certificate.
func (w *guardedWorld) config(user etcdmodel.User) *tls.Config {
	w.t.Helper()
	pair := pkitest.Issue(w.t, w.ca, pki.Request{CommonName: names[user], Client: true, Lifetime: time.Hour}, time.Now())
	certificate, err := tls.X509KeyPair(pair.Cert, pair.Key)
	if err != nil {
		w.t.Fatal(err)
	}
	w.credentials.Set(names[user], certificate, pkitest.Bundle(w.t, w.ca).Pool())
	config := w.credentials.Config(names[user])
	config.ServerName = "localhost"
	return config
}

func (w *guardedWorld) enable(config clientv3.Config) {
	w.t.Helper()
	c, err := clientv3.New(config)
	if err != nil {
		w.t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for _, do := range []func() error{
		func() error { _, err := c.UserAdd(ctx, "root", "secret"); return err },
		func() error { _, err := c.UserGrantRole(ctx, "root", "root"); return err },
		func() error { _, err := c.UserAdd(ctx, "ordinary", "secret"); return err },
		func() error { _, err := c.RoleAdd(ctx, "reader"); return err },
		func() error {
			_, err := c.RoleGrantPermission(ctx, "reader", "health", "", clientv3.PermissionType(clientv3.PermRead))
			return err
		},
		func() error { _, err := c.UserGrantRole(ctx, "ordinary", "reader"); return err },
		func() error { _, err := c.AuthEnable(ctx); return err },
	} {
		if err := do(); err != nil {
			w.t.Fatal(err)
		}
	}
}

func (w *guardedWorld) client(name string) etcd.Client { return w.with(name, etcdmodel.Root) }

func (w *guardedWorld) as(user etcdmodel.User) etcd.Client {
	if user == etcdmodel.Nameless {
		return w.plain.client("a")
	}
	return w.with("a", user)
}

func (w *guardedWorld) with(name string, user etcdmodel.User) etcd.Client {
	w.t.Helper()
	w.config(user)
	c, err := w.pool.Client(etcd.Target{
		Cluster: names[user], PodUID: name, Address: w.address(name), TLS: true, ServerName: "localhost",
	})
	if err != nil {
		w.t.Fatal(err)
	}
	return c
}
