//go:build integration

package etcdmodel_test

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// These tests need the etcd binaries in $QUORATE_CACHE (~/.cache/quorate), one directory per version.

func TestRealEtcd_Scenario(t *testing.T) {
	t.Parallel()
	for _, minor := range scope.EtcdMinors("3.6") {
		t.Run("etcd "+minor, func(t *testing.T) {
			t.Parallel()
			runScenario(t, func(t *testing.T) world { return newRealWorld(t, minor) })
		})
	}
}

func TestRealEtcd_QuotaExceeded(t *testing.T) {
	t.Parallel()
	for _, minor := range scope.EtcdMinors("3.6") {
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
	for _, newer := range releases.Minors()[1:] {
		older := releases.PreviousMinor(newer)
		t.Run("etcd "+older+" and "+newer, func(t *testing.T) {
			t.Parallel()
			runVersions(t, older, newer, func(t *testing.T) world { return newRealWorld(t, older) })
		})
	}
}

// realWorld runs the scenario on real servers.
type realWorld struct {
	t        *testing.T
	cluster  *etcdtest.Cluster
	programs string
	pool     *etcd.Pool
	starts   map[string]int
	acked    []string
	quota    int64 // 0 for etcd's default
	flags    []string
	scheme   string // of client URLs
}

func newRealWorld(t *testing.T, minor string) *realWorld {
	t.Helper()
	cluster := etcdtest.NewCluster(t, minor)
	w := &realWorld{
		t: t, cluster: cluster, programs: cluster.Programs, pool: etcd.NewPool(etcd.PoolOptions{}),
		starts: map[string]int{}, scheme: "http",
	}
	t.Cleanup(w.pool.Close)
	return w
}

func (w *realWorld) during(t *testing.T) { w.t = t }
func (w *realWorld) now() time.Time      { return time.Now() }
func (w *realWorld) token() string       { return "generation-1" }
func (w *realWorld) wait()               { time.Sleep(100 * time.Millisecond) }

func (w *realWorld) address(name string) string   { return w.cluster.Member(name).Address() }
func (w *realWorld) clientURL(name string) string { return w.scheme + "://" + w.address(name) }
func (w *realWorld) peerURL(name string) string   { return w.cluster.Member(name).PeerURL }

func (w *realWorld) start(name string, existing bool, initial ...string) {
	state := "new"
	if existing {
		state = "existing"
	}
	m := w.cluster.Member(name)
	m.Programs, m.ClientURL, m.Flags = w.programs, w.clientURL(name), w.flags
	w.starts[name]++
	if err := m.Start(w.cluster.InitialCluster(initial...), "--initial-cluster-state="+state,
		"--initial-cluster-token="+w.token(), fmt.Sprintf("--quota-backend-bytes=%d", w.quota)); err != nil {
		w.t.Fatal(err)
	}
}

func (w *realWorld) use(minor string) { w.programs = etcdtest.Programs(w.t, minor) }
func (w *realWorld) kill(name string) { w.cluster.Member(name).Kill() }

func (w *realWorld) wipe(name string) {
	if err := os.RemoveAll(w.cluster.Member(name).Dir); err != nil {
		w.t.Fatal(err)
	}
}

func (w *realWorld) exited(name string) (int, string, bool) {
	if m := w.cluster.Member(name); m.Process != nil {
		if code, exited := m.Exited(); exited {
			return code, m.Log(), true
		}
	}
	return 0, "", false
}

// client returns a client of the process that runs now: a restarted one is another Pod.
func (w *realWorld) client(name string) etcd.Client {
	uid := fmt.Sprintf("%s-%d", name, w.starts[name])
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
