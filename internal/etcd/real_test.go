//go:build integration

package etcd_test

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// These tests need the etcd binaries in $QUORATE_CACHE (~/.cache/quorate), one directory per version.

func TestRealEtcd_Scenario(t *testing.T) {
	t.Parallel()
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			t.Parallel()
			runScenario(t, func(t *testing.T) world { return newRealWorld(t, minor) })
		})
	}
}

func TestRealEtcd_QuotaExceeded(t *testing.T) {
	t.Parallel()
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			t.Parallel()
			w := newRealWorld(t, minor)
			w.quota = conformanceQuota
			runMaintenance(t, w)
		})
	}
}

func TestRealEtcd_UpgradeAndDowngrade(t *testing.T) {
	t.Parallel()
	for _, minors := range [][2]string{{"3.5", "3.6"}, {"3.6", "3.7"}} {
		t.Run("etcd "+minors[0]+" and "+minors[1], func(t *testing.T) {
			t.Parallel()
			runVersions(t, minors[0], minors[1], func(t *testing.T) world { return newRealWorld(t, minors[0]) })
		})
	}
}

func TestPool_ReportsRealCrashAndRestart(t *testing.T) {
	w := newRealWorld(t, "3.6")
	told := func(what string) {
		t.Helper()
		select {
		case <-w.pool.Changed():
		case <-time.After(2 * time.Minute):
			t.Fatalf("not reported: %s\n%s", what, w.processes["a"].log.String())
		}
	}
	w.start("a", false, "a")
	w.client("a")
	told("the member serves")
	w.kill("a")
	told("the member died")
	w.start("a", true, "a")
	told("the member serves again")
}

// realWorld runs etcd processes on ports of the loopback interface.
type realWorld struct {
	t         *testing.T
	binary    string
	dir       string
	pool      *etcd.Pool
	ports     map[string][2]int // of client and peer URL
	processes map[string]*realProcess
	starts    int
	acked     []string
	quota     int64 // 0 for etcd's default
	flags     []string
	scheme    string // of client URLs
}

type realProcess struct {
	cmd    *exec.Cmd
	uid    string
	log    *lockedBuffer
	exited chan struct{}
}

// lockedBuffer is written by a process and read by the test.
type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lockedBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *lockedBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

func newRealWorld(t *testing.T, minor string) *realWorld {
	t.Helper()
	w := &realWorld{
		t: t, binary: etcdBinary(t, minor), dir: t.TempDir(), pool: etcd.NewPool(etcd.PoolOptions{}),
		ports: map[string][2]int{}, processes: map[string]*realProcess{}, scheme: "http",
	}
	for _, name := range []string{"a", "b", "c", "d", "e", "f"} {
		w.ports[name] = [2]int{freePort(t), freePort(t)}
	}
	t.Cleanup(func() {
		w.pool.Close()
		for name := range w.processes {
			w.kill(name)
		}
	})
	return w
}

// etcdBinary is a server of a minor version.
func etcdBinary(t *testing.T, minor string) string {
	t.Helper()
	return filepath.Join(etcdtest.Programs(t, minor), "etcd")
}

// givenPorts are the ports handed to tests, whether or not they are in use yet.
var givenPorts sync.Map

// freePort returns a port below the ephemeral range (32768 and above), so that no outgoing connection takes it before
// the server does.
func freePort(t *testing.T) int {
	t.Helper()
	for range 1000 {
		port := 20_000 + rand.IntN(12_000)
		if _, given := givenPorts.LoadOrStore(port, true); given {
			continue
		}
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err == nil {
			_ = l.Close() // nothing was accepted
			return port
		}
	}
	t.Fatal("no port is free")
	return 0
}

func (w *realWorld) during(t *testing.T) { w.t = t }
func (w *realWorld) now() time.Time      { return time.Now() }
func (w *realWorld) token() string       { return "generation-1" }
func (w *realWorld) wait()               { time.Sleep(100 * time.Millisecond) }

func (w *realWorld) address(name string) string {
	return fmt.Sprintf("127.0.0.1:%d", w.ports[name][0])
}
func (w *realWorld) clientURL(name string) string { return w.scheme + "://" + w.address(name) }
func (w *realWorld) peerURL(name string) string {
	return fmt.Sprintf("http://127.0.0.1:%d", w.ports[name][1])
}

func (w *realWorld) start(name string, existing bool, initial ...string) {
	w.kill(name)
	pairs := []string(nil)
	for _, n := range initial {
		pairs = append(pairs, n+"="+w.peerURL(n))
	}
	state := "new"
	if existing {
		state = "existing"
	}
	w.starts++
	p := &realProcess{uid: fmt.Sprint(w.starts), log: &lockedBuffer{}, exited: make(chan struct{})}
	p.cmd = exec.Command(w.binary,
		"--name="+name, "--data-dir="+filepath.Join(w.dir, name),
		"--listen-client-urls="+w.clientURL(name), "--advertise-client-urls="+w.clientURL(name),
		"--listen-peer-urls="+w.peerURL(name), "--initial-advertise-peer-urls="+w.peerURL(name),
		"--initial-cluster="+strings.Join(pairs, ","), "--initial-cluster-state="+state,
		"--initial-cluster-token="+w.token(), fmt.Sprintf("--quota-backend-bytes=%d", w.quota))
	p.cmd.Args = append(p.cmd.Args, w.flags...)
	p.cmd.Stdout, p.cmd.Stderr = p.log, p.log
	if err := p.cmd.Start(); err != nil {
		w.t.Fatalf("starting %s: %v", w.binary, err)
	}
	go func() {
		defer close(p.exited)
		_ = p.cmd.Wait() // the exit code is read from ProcessState
	}()
	w.processes[name] = p
}

func (w *realWorld) use(minor string) { w.binary = etcdBinary(w.t, minor) }

func (w *realWorld) kill(name string) {
	if p := w.processes[name]; p != nil {
		_ = p.cmd.Process.Kill() // it may have exited
		<-p.exited
	}
}

func (w *realWorld) wipe(name string) {
	if err := os.RemoveAll(filepath.Join(w.dir, name)); err != nil {
		w.t.Fatal(err)
	}
}

func (w *realWorld) exited(name string) (int, string, bool) {
	p := w.processes[name]
	if p == nil {
		return 0, "", false
	}
	select {
	case <-p.exited:
		return p.cmd.ProcessState.ExitCode(), p.log.String(), true
	default:
		return 0, "", false
	}
}

// client returns a client of the process that runs now: a restarted one is another Pod.
func (w *realWorld) client(name string) etcd.Client {
	uid := "never-started-" + name
	if p := w.processes[name]; p != nil {
		uid = p.uid
	}
	c, err := w.pool.Client(etcd.Target{Cluster: "ns/demo", PodUID: uid, Address: w.address(name)})
	if err != nil {
		w.t.Fatal(err)
	}
	return c
}

func (w *realWorld) activePeers(leader string, id uint64) (map[uint64]bool, error) {
	before, err := etcd.ReadPeers(context.Background(), w.address(leader), id)
	if err != nil {
		return nil, err
	}
	time.Sleep(time.Second) // many heartbeats
	now, err := etcd.ReadPeers(context.Background(), w.address(leader), id)
	active := map[uint64]bool{}
	for peer := range now.Active {
		if now.Received[peer] > before.Received[peer] && now.Leadership == before.Leadership {
			active[peer] = true
		}
	}
	return active, err
}
