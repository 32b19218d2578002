//go:build integration

package takeover_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/internal/etcd/source"
	"github.com/quorate/quorate/internal/etcd/takeover"
	"github.com/quorate/quorate/test/etcdtest"
)

const rootPassword = "secret"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// patiently bounds anything that a busy machine may delay.
func patiently(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func eventually(t *testing.T, what string, check func(context.Context) error) {
	t.Helper()
	for ctx := patiently(t); ; time.Sleep(100 * time.Millisecond) {
		attempt, cancel := context.WithTimeout(ctx, 10*time.Second)
		err := check(attempt)
		if cancel(); err == nil {
			return
		}
		if ctx.Err() != nil {
			t.Fatalf("%s: %v", what, err)
		}
	}
}

func freeURL(t *testing.T, scheme string) string { return scheme + "://" + etcdtest.UnusedAddress(t) }

// cheapPasswords makes signing in fast.
const cheapPasswords = "--bcrypt-cost=4"

func connect(t *testing.T, config clientv3.Config) (c *clientv3.Client) {
	t.Helper()
	config.Logger, config.DialTimeout = zap.NewNop(), time.Minute
	eventually(t, "connect", func(context.Context) (err error) {
		c, err = clientv3.New(config)
		return err
	})
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// source is a running etcd that the operator does not manage.
type sourceCluster struct {
	t       *testing.T
	members []*etcdtest.Member
	id      uint64
	access  source.Access
	root    *clientv3.Client
}

// newSource starts a cluster, with mutual TLS if there is a CA. Several members also advertise a shared URL at which
// nothing listens, like a Service without ready Pods.
func newSource(t *testing.T, minor string, size int, ca *authority, flags ...string) *sourceCluster {
	t.Helper()
	s, scheme, config := &sourceCluster{t: t}, "http", clientv3.Config{}
	if ca != nil {
		scheme, flags, config.TLS = "https", append(flags, ca.flags...), ca.root
		s.access.Secret = ca.secret
	}
	cluster, shared := etcdtest.NewCluster(t, minor), freeURL(t, scheme)
	for i := range size {
		m := cluster.Member(fmt.Sprintf("old-%d", i))
		m.ClientURL = scheme + "://" + m.Address()
		s.members, s.access.URLs = append(s.members, m), append(s.access.URLs, m.ClientURL)
	}
	for _, m := range s.members {
		m.Flags = append([]string{cheapPasswords, etcdtest.InitialCluster(s.members...)}, flags...)
		if size > 1 {
			m.Flags = append(m.Flags, "--advertise-client-urls="+shared+","+m.ClientURL)
		}
		must(t, m.Start())
	}
	for _, url := range s.access.URLs {
		config.Endpoints = []string{url}
		s.root = connect(t, config)
		eventually(t, "the source starts", func(ctx context.Context) error {
			r, err := s.root.Get(ctx, "key")
			if err == nil {
				s.id = r.Header.ClusterId
			}
			return err
		})
	}
	return s
}

// protect enables authentication. The user app may write below app/.
func (s *sourceCluster) protect() {
	s.t.Helper()
	ctx, c := patiently(s.t), s.root
	ok := func(_ any, err error) { must(s.t, err) }
	ok(c.RoleAdd(ctx, "root"))
	ok(c.UserAdd(ctx, "root", rootPassword))
	ok(c.UserGrantRole(ctx, "root", "root"))
	ok(c.RoleAdd(ctx, "app"))
	ok(c.RoleGrantPermission(ctx, "app", "app/", "app0", clientv3.PermissionType(clientv3.PermReadWrite)))
	ok(c.UserAdd(ctx, "app", "apple"))
	ok(c.UserGrantRole(ctx, "app", "app"))
	ok(c.AuthEnable(ctx))
	s.access.Secret = map[string][]byte{source.SecretPassword: []byte(rootPassword)}
	s.root = connect(s.t, clientv3.Config{Endpoints: c.Endpoints(), Username: "root", Password: rootPassword})
}

func (s *sourceCluster) put(key, value string, options ...clientv3.OpOption) int64 {
	s.t.Helper()
	r, err := s.root.Put(patiently(s.t), key, value, options...)
	must(s.t, err)
	return r.Header.Revision
}

func (s *sourceCluster) ask() (answer source.Answer) {
	s.t.Helper()
	eventually(s.t, "ask the source", func(ctx context.Context) (err error) {
		answer, err = source.NewClient(nil).Ask(ctx, s.access, s.id)
		return err
	})
	return answer
}

// crashAndRestart kills the only member, and waits until it answers again.
func (s *sourceCluster) crashAndRestart() {
	s.t.Helper()
	s.members[0].Kill()
	etcdtest.AwaitDisconnect(s.t, s.root)
	must(s.t, s.members[0].Start())
	s.ask()
}

func (s *sourceCluster) fence(id uint64) {
	s.t.Helper()
	c, _, err := source.Open(patiently(s.t), s.access, s.id)
	must(s.t, err)
	defer c.Close()
	must(s.t, c.Fence(patiently(s.t), id))
}

// jobs returns the jobs that take over the source through its first member's URL.
func (s *sourceCluster) jobs(minor string) (takeover.Job, salvage.Job) {
	peer, access := freeURL(s.t, "http"), s.access
	access.URLs = access.URLs[:1]
	job := takeover.Job{
		Copier: takeover.Copier{Consent: s.id, Tried: true, Version: minor + ".0"}, Access: access,
		Self: takeover.Self{Pod: "shop/demo-1a2b-salvage", Owner: "0f8e-uid"},
	}
	return job, salvage.Job{
		QuorumLossID: "1a2b", Work: s.t.TempDir(), Target: filepath.Join(s.t.TempDir(), "data"), NewName: "new",
		NewPeerURL: peer, NewToken: "new", NewMemberID: etcdid.BootstrapMemberID(peer, "new"),
		Etcdutl: filepath.Join(etcdtest.Programs(s.t, minor), "etcdutl"),
	}
}

// authority is a CA, with a server certificate and a client certificate for root.
type authority struct {
	flags  []string
	root   *tls.Config
	secret map[string][]byte
}

func newAuthority(t *testing.T) *authority {
	t.Helper()
	ca, err := pki.NewCA("test", time.Now(), time.Hour)
	must(t, err)
	server, err := pki.Issue(ca, pki.Request{CommonName: "etcd", IPs: []string{"127.0.0.1"}, Server: true, Client: true, Lifetime: time.Hour}, time.Now())
	must(t, err)
	root, err := pki.Issue(ca, pki.Request{CommonName: "root", Client: true, Lifetime: time.Hour}, time.Now())
	must(t, err)
	pair, err := tls.X509KeyPair(root.Cert, root.Key)
	must(t, err)
	bundle, err := pki.ParseBundle(ca.Cert)
	must(t, err)
	a := &authority{
		flags:  []string{"--client-cert-auth"},
		root:   &tls.Config{RootCAs: bundle.Pool(), Certificates: []tls.Certificate{pair}},
		secret: map[string][]byte{source.SecretCA: ca.Cert, source.SecretCertificate: root.Cert, source.SecretKey: root.Key},
	}
	for flag, content := range map[string][]byte{"trusted-ca-file": ca.Cert, "cert-file": server.Cert, "key-file": server.Key} {
		path := filepath.Join(t.TempDir(), flag)
		must(t, os.WriteFile(path, content, 0o600))
		a.flags = append(a.flags, "--"+flag+"="+path)
	}
	return a
}
