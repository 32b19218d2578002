// Package etcdtest runs real etcd servers for tests, on ports of the loopback interface.
package etcdtest

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/test/verdict"
)

const readyPoll = 50 * time.Millisecond

// Programs is the folder with etcd, etcdctl and etcdutl of a minor, such as 3.6, as make kube-build leaves them.
func Programs(t *testing.T, minor string) string {
	t.Helper()
	cache := os.Getenv("QUORATE_CACHE")
	if cache == "" {
		home, err := os.UserHomeDir()
		if err != nil {
			t.Fatal(err)
		}
		cache = filepath.Join(home, ".cache", "quorate")
	}
	found, _ := filepath.Glob(filepath.Join(cache, "etcd-v"+minor+".*", "etcdutl")) // the pattern is well formed
	if len(found) == 0 {
		t.Fatalf("no etcd %s in %s: run make kube-build, or set QUORATE_CACHE", minor, cache)
	}
	return filepath.Dir(slices.Max(found))
}

// Server is an etcd of one member.
type Server struct {
	t        *testing.T
	programs string
	dir      string
	client   int // ports
	peer     int
	cmd      *exec.Cmd
	log      bytes.Buffer
}

// Start runs a server on a data directory, which can be there already. It ends with the test.
func Start(t *testing.T, minor, dir string, flags ...string) *Server {
	t.Helper()
	s := &Server{t: t, programs: Programs(t, minor), dir: dir, client: Port(t), peer: Port(t)}
	t.Cleanup(s.Stop)
	s.Run(flags...)
	return s
}

// Run starts the server again after Stop.
func (s *Server) Run(flags ...string) {
	s.t.Helper()
	peer := fmt.Sprintf("http://127.0.0.1:%d", s.peer)
	s.cmd = exec.Command(filepath.Join(s.programs, "etcd"), append([]string{
		"--name=m", "--data-dir=" + s.dir, "--listen-client-urls=" + s.URL(), "--advertise-client-urls=" + s.URL(),
		"--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer, "--initial-cluster=m=" + peer,
		"--log-level=warn", "--unsafe-no-fsync",
	}, flags...)...)
	s.cmd.Stdout, s.cmd.Stderr = &s.log, &s.log
	if err := s.cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	c := s.Client()
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(readyPoll) {
		ctx, cancel := context.WithTimeout(s.t.Context(), time.Second)
		_, err := c.Get(ctx, "x")
		cancel()
		if err == nil {
			return
		}
		if time.Now().After(end) {
			s.Stop()
			verdict.TimedOut(s.t, "etcd does not serve: %v\n%s", err, s.log.String())
		}
	}
}

// Stop kills the server.
func (s *Server) Stop() {
	if s.cmd != nil && s.cmd.ProcessState == nil {
		_ = s.cmd.Process.Kill() // it may have ended
		_ = s.cmd.Wait()         // it was killed
	}
}

// URL is for clients.
func (s *Server) URL() string { return fmt.Sprintf("http://127.0.0.1:%d", s.client) }

// Client is a new client of the server.
func (s *Server) Client() *clientv3.Client {
	s.t.Helper()
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{s.URL()}, DialTimeout: time.Second, Logger: zap.NewNop()})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = c.Close() })
	return c
}

// Restore makes a data directory of a snapshot, as people do it, and runs a server on it.
func Restore(t *testing.T, minor, snapshot string, args ...string) *Server {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "data")
	s := &Server{t: t, programs: Programs(t, minor), dir: dir, client: Port(t), peer: Port(t)}
	peer := fmt.Sprintf("http://127.0.0.1:%d", s.peer)
	out, err := exec.Command(filepath.Join(s.programs, "etcdutl"), append([]string{
		"snapshot", "restore", snapshot, "--name=m", "--initial-cluster=m=" + peer, "--initial-advertise-peer-urls=" + peer,
		"--data-dir=" + s.dir,
	}, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("restore %s: %v\n%s", snapshot, err, out)
	}
	t.Cleanup(s.Stop)
	s.Run()
	return s
}

// Log is what the server has written.
func (s *Server) Log() string { return strings.TrimSpace(s.log.String()) }

// ports gives each test others. They are below those that the kernel takes for outgoing connections.
var ports = struct { //nolint:gochecknoglobals // tests of one process share them
	sync.Mutex
	last int
}{last: 8_000 + os.Getpid()%3_000}

// Port is one that nobody listens on.
func Port(t *testing.T) int {
	t.Helper()
	ports.Lock()
	defer ports.Unlock()
	for range 1000 {
		ports.last++
		if l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", ports.last)); err == nil {
			_ = l.Close() // nothing was accepted
			return ports.last
		}
	}
	t.Fatal("no port is free")
	return 0
}
