//go:build integration

package sequences

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdtest"
)

const (
	maxVoters = 5
	// Each member has a port for clients, peers and metrics, and so has a salvage.
	portsPerWorld = 3 * (maxVoters + 1)
	patience      = 90 * time.Second
)

// world is the cluster of one sequence.
type world struct {
	t         *testing.T
	dir       string
	firstPort int
	pool      *etcd.Pool
	// members is the membership that etcd has acknowledged, oldest first.
	members []*server
	// minor, count and replicas are what the spec asks for.
	minor, count, replicas int
	latch                  state.Latch
	// The precaution is taken if it is wanted, from the step manage on.
	wanted, managed bool
	// repairedEarly means that a repair has met the conditions of knownLimit.
	repairedEarly bool
	// oldLogs means that a log may have entries that etcd 3.5 wrote.
	oldLogs bool
	// downgrading means that a step has enabled a downgrade, and not the precaution.
	downgrading bool
	played      sequence
	deferred    map[string][]func()
	minors      map[string]bool
	record      record
	// history has every process that ran, by the name of its log file.
	history map[string]*etcdtest.Process
}

type server struct {
	etcdtest.Member
	id                 uint64
	slot, minor, count int
	learner, running   bool
	client             *clientv3.Client
	staleSince         time.Time
}

func minorName(minor int) string { return "3." + strconv.Itoa(minor) }
func release(minor int) string   { return releases.Of(minorName(minor)) }

func play(t *testing.T, firstPort int, s sequence, precaution bool) (r result) {
	w := &world{
		t: t, dir: t.TempDir(), firstPort: firstPort, pool: etcd.NewPool(etcd.PoolOptions{}), wanted: precaution,
		deferred: map[string][]func(){}, minors: map[string]bool{}, history: map[string]*etcdtest.Process{},
	}
	defer func() {
		w.close()
		if p := recover(); p != nil {
			var stopped bool
			if r, stopped = p.(result); !stopped {
				panic(p)
			}
			r.detail += w.saveLogs()
		}
		switch stale := r.outcome == staleVoters && precaution; {
		case stale && !w.managed:
			r.outcome = staleBefore
		case stale && w.repairedEarly && !w.latch.RaftSnapshot.FirstSaved:
			r.outcome = knownLimit
		}
		r.played, r.minors = w.played, strings.Join(slices.Sorted(maps.Keys(w.minors)), "+")
	}()
	for _, step := range s {
		w.take(step)
	}
	w.checkData()
	return result{outcome: passed}
}

func (w *world) close() {
	w.record.pause()
	w.kill(w.members...)
	w.pool.Close()
	_ = os.RemoveAll(w.dir) // the test tries again when it ends
}

func (w *world) saveLogs() string {
	if *logs == "" {
		return ""
	}
	dir, err := os.MkdirTemp(*logs, "")
	for name, p := range w.history {
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name), []byte(p.Log()), 0o600)
		}
	}
	if err != nil {
		return "; " + err.Error()
	}
	return "; logs in " + dir
}

// newServer takes the lowest free slot, so a replacement has its predecessor's URLs. Its ID is right for a bootstrap.
func (w *world) newServer() *server {
	m := &server{minor: w.minor, count: w.count}
	for slices.ContainsFunc(w.members, func(other *server) bool { return other.slot == m.slot }) {
		m.slot++
	}
	m.Name, m.ClientURL, m.PeerURL = fmt.Sprint("demo-", m.slot), w.url(m, 0), w.url(m, 1)
	m.Dir = filepath.Join(w.dir, fmt.Sprint(m.Name, "-", len(w.history)))
	m.id = etcdid.BootstrapMemberID(m.PeerURL, w.token())
	return m
}

func (w *world) token() string { return fmt.Sprint("generation-", w.latch.Generation) }

func (w *world) url(m *server, port int) string {
	return fmt.Sprint("http://127.0.0.1:", w.firstPort+3*m.slot+port)
}

func (w *world) object(count int) *v1alpha1.EtcdCluster {
	c := &v1alpha1.EtcdCluster{}
	c.Name, c.Spec.Version, c.Spec.Replicas = "demo", new(release(w.minor)), new(int32(w.replicas))
	c.Spec.Etcd = &v1alpha1.EtcdOptions{SnapshotCount: new(int64(count))}
	c.Spec.TLS = &v1alpha1.TLSSpec{Mode: new(v1alpha1.TLSDisabled)}
	return c
}

var placeFlag = regexp.MustCompile(`^--(data-dir|[a-z-]+-urls|initial-cluster(-state)?)=`)

// flags are the product's, apart from addresses, directories and three that save time. SIGKILL keeps the page cache,
// so fsync changes nothing. The strict check would only delay membership changes until all peers have been connected
// for 5 s. Heartbeats take much of the CPU time.
func (w *world) flags(m *server, how state.Start) []string {
	list, clusterState := []*etcdtest.Member{&m.Member}, "existing"
	for _, other := range w.members {
		if other != m && m.Process == nil { // a member that has run lists only itself
			list = append(list, &other.Member)
		}
	}
	if !w.latch.Formed {
		clusterState = "new"
	}
	flags := member.Flags(w.object(m.count), state.Incarnation{Slot: m.slot, Token: w.token(), Version: release(m.minor)}, how)
	return append(slices.DeleteFunc(flags, placeFlag.MatchString), etcdtest.InitialCluster(list...),
		"--initial-cluster-state="+clusterState, "--listen-metrics-urls="+w.url(m, 2),
		"--unsafe-no-fsync", "--strict-reconfig-check=false", "--heartbeat-interval=200")
}

// start starts members and waits until they serve. Those that start together skip the corruption check, as Pods do.
func (w *world) start(members ...*server) {
	for _, m := range members {
		m.Programs = etcdtest.Programs(w.t, minorName(m.minor))
		must(m.Start(w.flags(m, state.Start{Uncompared: len(members) > 1})...))
		m.running, m.staleSince = true, time.Time{}
		w.minors[minorName(m.minor)], w.oldLogs = true, w.oldLogs || m.minor == 5
		w.history[fmt.Sprintf("%02d-%s.log", len(w.history), m.Name)] = m.Process
	}
	for _, m := range members {
		nudged := time.Now()
		w.await(m.Name+" serves", func(ctx context.Context) error {
			if time.Since(nudged) > 2*time.Second {
				w.nudge(ctx)
				nudged = time.Now()
			}
			return unless(strings.Contains(m.Log(), "ready to serve client requests"))
		})
		var err error
		m.client, err = clientv3.New(clientv3.Config{Endpoints: []string{m.ClientURL}, Logger: zap.NewNop()})
		must(err)
	}
	w.checkVoters()
}

// nudge adds the entry that a member needs after it has received a snapshot, as the step AddRaftEntry does.
func (w *world) nudge(ctx context.Context) {
	if voters := w.voters(); len(voters) > 0 {
		if s, err := w.operator(voters[0]).Status(ctx); err == nil && s.Committed > 5000 {
			_, _ = w.operator(voters[0]).Alarms(ctx) // the caller tries again
		}
	}
}

func (w *world) kill(members ...*server) {
	for _, m := range members {
		m.Kill()
		w.disconnect(m)
	}
}

func (w *world) terminate(m *server) {
	w.disconnect(m)
	must(m.Signal(syscall.SIGTERM))
	select {
	case <-m.Done():
	case <-time.After(30 * time.Second):
		m.Kill()
	}
}

func (w *world) disconnect(m *server) {
	if m.client != nil {
		_ = m.client.Close() // it only reports that it was canceled
	}
	m.client, m.running = nil, false
	w.pool.Retain(m.Name, nil)
}

// operator returns the product's client of a member.
func (w *world) operator(m *server) etcd.Client {
	c, err := w.pool.Client(etcd.Target{Cluster: m.Name, PodUID: m.Name, Address: m.Address()})
	must(err)
	return c
}

func (w *world) serving() []*server {
	return slices.DeleteFunc(slices.Clone(w.members), func(m *server) bool { return m.client == nil })
}

// voters returns the voters that serve.
func (w *world) voters() []*server {
	return slices.DeleteFunc(w.serving(), func(m *server) bool { return m.learner })
}

// await retries until there is no error. Meanwhile it watches for the failures that would make it wait in vain.
func (w *world) await(what string, try func(context.Context) error) {
	for began := time.Now(); ; time.Sleep(min(30*time.Millisecond+time.Since(began)/4, 500*time.Millisecond)) {
		ctx, cancel := context.WithTimeout(w.t.Context(), 10*time.Second)
		err := try(ctx)
		if cancel(); err == nil {
			return
		}
		if time.Since(began) > 2*time.Second {
			w.checkProcesses()
		}
		if time.Since(began) > patience {
			stop(timedOut, "waiting until %s: %v", what, err)
		}
	}
}

var errNotYet = errors.New("not yet")

func unless(done bool) error {
	if done {
		return nil
	}
	return errNotYet
}
