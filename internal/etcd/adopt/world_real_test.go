//go:build integration

package adopt_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/adopt"
	"github.com/quorate/quorate/internal/etcd/salvage"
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

// programs returns the directory with the binaries of a minor version.
func programs(t *testing.T, minor string) string {
	t.Helper()
	cache := os.Getenv("QUORATE_CACHE")
	if cache == "" {
		home, err := os.UserHomeDir()
		must(t, err)
		cache = filepath.Join(home, ".cache", "quorate")
	}
	pattern := "etcd-v" + minor + ".*/etcd"
	if minor == "3.4" {
		pattern = "tools/etcd-3.4-debian/usr/bin/etcd"
	}
	found, _ := filepath.Glob(filepath.Join(cache, pattern))
	if len(found) == 0 {
		t.Fatalf("no etcd %s in %s: run make test", minor, cache)
	}
	if minor == "3.4" {
		version, err := exec.Command(found[0], "--version").Output()
		if must(t, err); !strings.Contains(string(version), "Version: 3.4.") {
			t.Fatalf("%s is not etcd 3.4: delete it, and run make test again", found[0])
		}
	}
	return filepath.Dir(found[0])
}

// Ports are below those of the other packages' tests, and below those of outgoing connections.
var firstPort, portsTaken = 5_000 + rand.Int32N(6_000), atomic.Int32{}

func freeURL(scheme string) string {
	for {
		address := fmt.Sprintf("127.0.0.1:%d", firstPort+portsTaken.Add(1))
		if l, err := net.Listen("tcp", address); err == nil && l.Close() == nil {
			return scheme + "://" + address
		}
	}
}

// process is an etcd member.
type process struct {
	t       *testing.T
	url     string
	command []string
	cmd     *exec.Cmd
	ended   chan struct{}
	log     string
}

func newProcess(t *testing.T, minor, dir, url, peer string, flags ...string) *process {
	p := &process{t: t, url: url, log: filepath.Join(t.TempDir(), "log"), command: append([]string{
		filepath.Join(programs(t, minor), "etcd"), "--data-dir=" + dir, "--listen-client-urls=" + url,
		"--advertise-client-urls=" + url, "--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer,
		"--bcrypt-cost=4",
	}, flags...)}
	p.start()
	t.Cleanup(func() {
		if p.kill(); t.Failed() {
			log, _ := os.ReadFile(p.log)
			t.Logf("the log of %s ends with:\n%s", url, log[max(0, len(log)-1500):])
		}
	})
	return p
}

func (p *process) start() {
	log, err := os.Create(p.log)
	must(p.t, err)
	p.cmd, p.ended = exec.Command(p.command[0], p.command[1:]...), make(chan struct{})
	p.cmd.Stderr = log
	must(p.t, p.cmd.Start())
	go func() {
		_, _ = p.cmd.Wait(), log.Close() // it is killed
		close(p.ended)
	}()
}

func (p *process) kill() {
	_ = p.cmd.Process.Kill() // it may have exited
	<-p.ended
}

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
type source struct {
	t       *testing.T
	members []*process
	id      uint64
	access  etcd.SourceAccess
	root    *clientv3.Client
}

// newSource starts a cluster, with mutual TLS if there is a CA. Several members also advertise a shared URL at which
// nothing listens, like a Service without ready Pods.
func newSource(t *testing.T, minor string, size int, ca *authority, flags ...string) *source {
	t.Helper()
	s, scheme, config := &source{t: t}, "http", clientv3.Config{}
	if ca != nil {
		scheme, flags, config.TLS = "https", append(flags, ca.flags...), ca.root
		s.access.Secret = ca.secret
	}
	var peers, list []string
	for i := range size {
		peers, s.access.URLs = append(peers, freeURL("http")), append(s.access.URLs, freeURL(scheme))
		list = append(list, fmt.Sprintf("old-%d=%s", i, peers[i]))
	}
	shared := freeURL(scheme)
	for i, url := range s.access.URLs {
		own := append([]string{fmt.Sprintf("--name=old-%d", i), "--initial-cluster=" + strings.Join(list, ",")}, flags...)
		if size > 1 {
			own = append(own, "--advertise-client-urls="+shared+","+url)
		}
		s.members = append(s.members, newProcess(t, minor, filepath.Join(t.TempDir(), "data"), url, peers[i], own...))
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
func (s *source) protect() {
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
	s.access.Secret = map[string][]byte{etcd.SourcePassword: []byte(rootPassword)}
	s.root = connect(s.t, clientv3.Config{Endpoints: c.Endpoints(), Username: "root", Password: rootPassword})
}

func (s *source) put(key, value string, options ...clientv3.OpOption) int64 {
	s.t.Helper()
	r, err := s.root.Put(patiently(s.t), key, value, options...)
	must(s.t, err)
	return r.Header.Revision
}

func (s *source) ask() (answer etcd.SourceAnswer) {
	s.t.Helper()
	eventually(s.t, "ask the source", func(ctx context.Context) (err error) {
		answer, err = etcd.NewSources(nil).Ask(ctx, s.access, s.id)
		return err
	})
	return answer
}

func (s *source) fence(id uint64) {
	s.t.Helper()
	c, _, err := etcd.OpenSource(patiently(s.t), s.access, s.id)
	must(s.t, err)
	defer c.Close()
	must(s.t, c.Fence(patiently(s.t), id))
}

// move returns the jobs that take over the source through its first member's URL.
func (s *source) move(minor string) (adopt.Job, salvage.Job) {
	peer, access := freeURL("http"), s.access
	access.URLs = access.URLs[:1]
	job := adopt.Job{
		Move: adopt.Move{Consent: s.id, Tried: true, Version: minor + ".0"}, Access: access,
		Self: adopt.Self{Pod: "shop/demo-1a2b-salvage", Owner: "0f8e-uid"},
	}
	return job, salvage.Job{
		QuorumLossID: "1a2b", Work: s.t.TempDir(), Target: filepath.Join(s.t.TempDir(), "data"), NewName: "new",
		NewPeerURL: peer, NewToken: "new", NewMemberID: state.BootstrapMemberID(peer, "new"),
		Etcdutl: filepath.Join(programs(s.t, minor), "etcdutl"),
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
		secret: map[string][]byte{etcd.SourceCA: ca.Cert, etcd.SourceCertificate: root.Cert, etcd.SourceKey: root.Key},
	}
	for flag, content := range map[string][]byte{"trusted-ca-file": ca.Cert, "cert-file": server.Cert, "key-file": server.Key} {
		path := filepath.Join(t.TempDir(), flag)
		must(t, os.WriteFile(path, content, 0o600))
		a.flags = append(a.flags, "--"+flag+"="+path)
	}
	return a
}
