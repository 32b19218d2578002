package etcd

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"net"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/http2"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/quorate/quorate/test/etcdtest"
)

func TestPool_ReusesClientUntilAddressChanges(t *testing.T) {
	first, second := startServer(t, &server{}), startServer(t, &server{})
	pool := NewPool(PoolOptions{})
	defer pool.Close()

	a := mustClient(t, pool, targetOf(first, "pod-a"))
	if again := mustClient(t, pool, targetOf(first, "pod-a")); again != a {
		t.Error("the same target got another client")
	}
	if other := mustClient(t, pool, targetOf(first, "pod-b")); other == a {
		t.Error("another Pod at the same address got the same client")
	}
	moved := mustClient(t, pool, targetOf(second, "pod-a"))
	if err := moved.Read(context.Background()); err != nil {
		t.Fatalf("reading at the new address: %v", err)
	}
	if calls, _, _ := second.seen(); len(calls) != 1 {
		t.Errorf("the new address saw %v, want the read", calls)
	}
	if err := a.Read(context.Background()); err == nil {
		t.Error("the client of the old address still works")
	}
}

func TestPool_TargetWithoutAddress(t *testing.T) {
	pool := NewPool(PoolOptions{})
	defer pool.Close()
	_, err := pool.Client(Target{Cluster: "ns/demo", PodUID: "pod-a"})
	if err == nil || !strings.Contains(err.Error(), "wait until the Pod has an IP address") {
		t.Errorf("got error %v, want advice to wait for the address", err)
	}
}

func TestPool_CallsShareConnection(t *testing.T) {
	s := startServer(t, &server{})
	c := clientOf(t, s)
	for range 3 {
		for _, call := range calls {
			if err := call.do(context.Background(), c); err != nil {
				t.Fatalf("%s: %v", call.name, err)
			}
		}
	}
	if _, accepted, _ := s.seen(); accepted != 1 {
		t.Errorf("the server accepted %d connections, want 1", accepted)
	}
}

func TestPool_ClientDoesNotBlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start, nobody := time.Now(), &inMemory{}
		nobody.listen()
		mustClient(t, poolOver(t, nobody), Target{Cluster: "ns/demo", PodUID: "pod-a", Address: "nobody"})
		if took := time.Since(start); took > 0 {
			t.Errorf("creating a client for an unresponsive address took %v", took)
		}
	})
}

func TestPool_ReportsDisconnectAndReconnect(t *testing.T) {
	s := &server{}
	withFakeClock(t, s, func(t *testing.T, pool *Pool) {
		if _, err := mustClient(t, pool, targetOf(s, "pod-a")).Status(t.Context()); err != nil {
			t.Fatal(err)
		}
		nothingTold(t, pool, "the caller already knows of the first connection")
		s.stop()
		receive(t, pool, "the connection is lost")
		s.start(t)
		receive(t, pool, "the connection is established again")
		nothingTold(t, pool, "the connection is stable")
	})
}

func TestPool_ReportsLateFirstConnection(t *testing.T) {
	s := &server{}
	withFakeClock(t, s, func(t *testing.T, pool *Pool) {
		s.stop()
		if _, err := mustClient(t, pool, targetOf(s, "pod-a")).Status(t.Context()); err == nil {
			t.Fatal("a server that was stopped answers")
		}
		s.start(t)
		receive(t, pool, "the first connection is established")
	})
}

func nothingTold(t *testing.T, p *Pool, why string) {
	t.Helper()
	select {
	case <-p.Changed():
		t.Errorf("a change was reported, but %s", why)
	case <-time.After(time.Minute):
	}
}

func receive(t *testing.T, p *Pool, what string) {
	t.Helper()
	select {
	case cluster := <-p.Changed():
		if cluster != "ns/demo" {
			t.Errorf("%s: reported for cluster %q, want ns/demo", what, cluster)
		}
	case <-time.After(longEnough):
		t.Fatalf("%s: not reported", what)
	}
}

func TestClient_ReportsConnectionError(t *testing.T) {
	t.Parallel()
	s := startServer(t, &server{})
	c := clientOf(t, s)
	s.stop()
	eventually(t, func() error { // the first call may fail on the old connection
		_, err := c.Status(context.Background())
		if err == nil {
			t.Fatal("a server that was stopped answers")
		}
		if !strings.Contains(err.Error(), "connection refused") {
			return fmt.Errorf("got error %w, want connection refused", err)
		}
		return nil
	})
}

func TestClient_FailFast(t *testing.T) {
	t.Parallel()
	s := startServer(t, &server{})
	c := clientOf(t, s)
	s.stop()
	ctx, cancel := context.WithTimeout(t.Context(), readTimeout-time.Second)
	defer cancel()
	if _, err := c.Members(FailFast(ctx)); err == nil || ctx.Err() != nil {
		t.Errorf("Members returned %v with context error %v, want an error before the deadline", err, ctx.Err())
	}
}

func TestClient_ResponseSizeLimit(t *testing.T) {
	t.Parallel()
	c := clientOf(t, startServer(t, &server{version: strings.Repeat("3", maxAnswer)}))
	if _, err := c.Status(context.Background()); !errors.Is(err, ErrAnswerTooLarge) {
		t.Errorf("got error %v, want a message size error", err)
	}
}

func TestClient_CallSkipsReconnectBackoff(t *testing.T) {
	s := &server{}
	withFakeClock(t, s, func(t *testing.T, pool *Pool) {
		s.stop()
		c := mustClient(t, pool, targetOf(s, "pod-a"))
		time.Sleep(6300 * time.Millisecond) // let the back-off grow, and end between two attempts 3 s apart
		s.start(t)
		start := time.Now()
		if _, err := c.Status(t.Context()); err != nil {
			t.Error(err)
		}
		if took := time.Since(start); took > 0 {
			t.Errorf("Status took %v", took)
		}
	})
}

func TestPool_ReconnectRateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var accepted atomic.Int64
		network := &inMemory{}
		accept(t, network.listen(), func(conn net.Conn) {
			accepted.Add(1)
			// The server counts as connected once it has sent its settings. Then it disconnects.
			_ = http2.NewFramer(conn, conn).WriteSettings()
			time.AfterFunc(20*time.Millisecond, func() { _ = conn.Close() })
		})
		mustClient(t, poolOver(t, network), Target{Cluster: "ns/demo", PodUID: "pod-a", Address: "closing"})
		time.Sleep(10*reconnectInterval - reconnectInterval/2)
		if n := accepted.Load(); n != 10 {
			t.Errorf("dialed %d times in ten seconds, want once a second", n)
		}
	})
}

func TestPoolRetain_ClosesOtherClients(t *testing.T) {
	s := startServer(t, &server{})
	pool := NewPool(PoolOptions{})
	defer pool.Close()
	kept, dropped := mustClient(t, pool, targetOf(s, "pod-a")), mustClient(t, pool, targetOf(s, "pod-b"))
	elsewhere := targetOf(s, "pod-c")
	elsewhere.Cluster = "ns/other"
	other := mustClient(t, pool, elsewhere)

	pool.Retain("ns/demo", []string{"pod-a", "pod-z"})
	requireWorks(t, "the kept client", kept, true)
	requireWorks(t, "the dropped client", dropped, false)
	requireWorks(t, "the client of another cluster", other, true)

	pool.Retain("ns/demo", nil)
	requireWorks(t, "a client of the cluster without Pods", kept, false)
	requireWorks(t, "the client of another cluster", other, true)
	requireWorks(t, "a recreated client", mustClient(t, pool, targetOf(s, "pod-a")), true)
}

func requireWorks(t *testing.T, what string, c Client, want bool) {
	t.Helper()
	if err := c.Read(context.Background()); (err == nil) != want {
		t.Errorf("%s: works = %v (error %v), want %v", what, err == nil, err, want)
	}
}

func TestPoolClose_LeaksNothing(t *testing.T) {
	s := startServer(t, &server{})
	before := runtime.NumGoroutine()
	pool := NewPool(PoolOptions{})
	clients := []Client{mustClient(t, pool, targetOf(s, "pod-a")), mustClient(t, pool, targetOf(s, "pod-b"))}
	clients = append(clients, mustClient(t, pool, Target{Cluster: "ns/x", PodUID: "pod-d", Address: etcdtest.UnusedAddress(t)}))
	for _, c := range clients[:2] {
		requireWorks(t, "a client before Close", c, true)
	}
	pool.Close()
	pool.Close() // a second time is harmless

	if _, open := <-pool.Changed(); open {
		t.Error("the channel of changes is open")
	}
	if _, err := pool.Client(targetOf(s, "pod-a")); !errors.Is(err, errPoolClosed) {
		t.Errorf("a client after Close: got error %v, want %v", err, errPoolClosed)
	}
	pool.Retain("ns/demo", nil)
	for deadline := time.Now().Add(longEnough); runtime.NumGoroutine() > before; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			stacks := make([]byte, 1<<16)
			t.Fatalf("%d goroutines before, %d after:\n%s", before, runtime.NumGoroutine(),
				stacks[:runtime.Stack(stacks, true)])
		}
	}
}

func TestPool_TLSVerifiesServerName(t *testing.T) {
	certificate, roots := selfSigned(t, "demo-0.demo-peers.ns.svc")
	s := startServer(t, &server{options: []grpc.ServerOption{
		grpc.Creds(credentials.NewServerTLSFromCert(&certificate)),
	}})
	held := &Credentials{}
	held.Set("ns/demo", certificate, roots)
	pool := NewPool(PoolOptions{Credentials: held.Config})
	defer pool.Close()
	target := func(pod string) Target {
		t := targetOf(s, pod)
		t.TLS = true
		return t
	}

	requireWorks(t, "a member under its name", mustClient(t, pool, target("pod-a")), true)
	wrong := target("pod-b")
	wrong.ServerName = "demo-1.demo-peers.ns.svc"
	requireRefusal(t, "a member under another name", mustClient(t, pool, wrong), "demo-1")
	nameless := target("pod-d")
	nameless.ServerName = ""
	if _, err := pool.Client(nameless); err == nil || !strings.Contains(err.Error(), "DNS name") {
		t.Errorf("a member without a name: got error %v, want a refusal", err)
	}
	unknown := target("pod-c")
	unknown.Cluster = "ns/other"
	requireRefusal(t, "a cluster without credentials", mustClient(t, pool, unknown), "no certificate")
	held.Set("ns/other", certificate, roots)
	requireWorks(t, "a member once the operator has a certificate", mustClient(t, pool, unknown), true)
}

func selfSigned(t *testing.T, name string) (tls.Certificate, *x509.CertPool) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), DNSNames: []string{name}, NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(parsed)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, roots
}
