//go:build integration

package salvage_test

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/test/etcdtest"
)

const readyPoll = 100 * time.Millisecond

type world struct {
	*etcdtest.Cluster
	t      *testing.T
	voters int
}

func newWorld(t *testing.T, minor string) *world {
	t.Helper()
	return &world{Cluster: etcdtest.NewCluster(t, minor), t: t}
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// ctx has a timeout that only a bug can reach, even on a busy machine.
func (w *world) ctx() context.Context {
	ctx, cancel := context.WithTimeout(w.t.Context(), 2*time.Minute)
	w.t.Cleanup(cancel)
	return ctx
}

func (w *world) start(names ...string) {
	w.t.Helper()
	w.voters = len(names)
	w.Bootstrap(names...)
}

// run starts a member on another data directory.
func (w *world) run(name, dir string) {
	w.t.Helper()
	w.Member(name).Dir = dir
	w.Start(name)
}

// learn adds a learner beside the only voter, and waits until it has all that the voter has committed.
func (w *world) learn(name, from string) {
	w.t.Helper()
	ctx := w.ctx()
	_, err := w.Client(from).MemberAddAsLearner(ctx, []string{w.Member(name).PeerURL})
	w.must(err)
	w.Start(name, "--initial-cluster-state=existing", w.InitialCluster(from, name))
	leader, err := w.Client(from).Status(ctx, w.address(from))
	w.must(err)
	for ctx.Err() == nil {
		asked, stop := context.WithTimeout(ctx, time.Second)
		s, err := w.Client(name).Status(asked, w.address(name))
		stop()
		_, _ = w.Client(from).AlarmList(ctx) // as the operator does: after a snapshot, a member needs one more entry
		if err == nil && s.RaftAppliedIndex >= leader.RaftIndex {
			return
		}
		time.Sleep(readyPoll)
	}
	w.t.Fatalf("learner %s does not catch up", name)
}

// write writes keys, one of which is then deleted, and returns those that are there.
func (w *world) write(name string, n int) []string {
	w.t.Helper()
	ctx := w.ctx()
	c := w.Client(name)
	var keys []string
	for i := range n + 1 {
		key := fmt.Sprintf("key-%03d", i)
		_, err := c.Put(ctx, key, key)
		w.must(err)
		keys = append(keys, key)
	}
	_, err := c.Delete(ctx, keys[n])
	w.must(err)
	return keys[:n]
}

// commit has the member write its database to the disk, as it does before each snapshot: a kill loses what it would
// have written with the next batch.
func (w *world) commit(name string) {
	w.t.Helper()
	snapshot, err := w.Client(name).Snapshot(w.ctx())
	w.must(err)
	_, err = io.Copy(io.Discard, snapshot)
	w.must(err)
}

// lead makes the member the leader, if it can: only a leader's log grows without a quorum.
func (w *world) lead(name string) {
	w.t.Helper()
	ctx := w.ctx()
	status, err := w.Client(name).Status(ctx, w.address(name))
	w.must(err)
	if status.Leader == status.Header.MemberId {
		return
	}
	for other := range w.Members {
		c := w.Client(other)
		if s, err := c.Status(ctx, w.address(other)); err == nil && s.Leader == s.Header.MemberId {
			_, _ = c.MoveLeader(ctx, status.Header.MemberId) // writeWithoutQuorum detects a failure
		}
	}
}

func (w *world) address(name string) string { return w.Member(name).Address() }

// writeWithoutQuorum reports whether the write reached the member's log: not when the member does not lead any more.
func (w *world) writeWithoutQuorum(name, key string) bool {
	w.t.Helper()
	index := w.readLog(name).LastIndex
	ctx, cancel := context.WithTimeout(w.t.Context(), 300*time.Millisecond)
	defer cancel()
	if _, err := w.Client(name).Put(ctx, key, key); err == nil {
		w.t.Fatal("a write succeeded without a quorum")
	}
	after := w.readLog(name)
	w.t.Logf("the log went from %d to %d, of which %d is committed", index, after.LastIndex, after.Commit)
	return after.LastIndex > index && after.Commit < after.LastIndex
}

// readLog is quick enough to run before a leader without a quorum steps down.
func (w *world) readLog(name string) podresult.DataReport {
	w.t.Helper()
	s := datadir.Source{Dir: filepath.Join(w.Dir, name), Copy: filepath.Join(w.t.TempDir(), "db")}
	defer s.Close()
	w.must(s.Open())
	return s.Report
}

// manualJob is what docs/operate/copy-data.md runs.
func (w *world) manualJob(source string) salvage.Job {
	return salvage.Job{
		Source: source, Work: w.t.TempDir(), Target: filepath.Join(w.t.TempDir(), "restored"),
		NewName: "salvaged", NewPeerURL: "http://127.0.0.1:2380", NewToken: "salvaged",
		Etcd: filepath.Join(w.Programs, "etcd"), Etcdutl: filepath.Join(w.Programs, "etcdutl"),
	}
}

func (w *world) inspect(dir string) podresult.DataReport {
	w.t.Helper()
	r, err := salvage.Inspect(w.ctx(), w.manualJob(dir))
	w.must(err)
	return r
}

func (w *world) inspectRunning(name string) podresult.DataReport {
	w.t.Helper()
	r := w.inspect(filepath.Join(w.Dir, name))
	if !r.IsUsable() || r.Incomplete != "" {
		w.t.Fatalf("the data of %s is not intact: %+v", name, r)
	}
	return r
}

// job returns a salvage job for the member's data, based on its inspection.
func (w *world) job(name string) salvage.Job {
	w.t.Helper()
	r := w.inspectRunning(name)
	if len(r.Voters) != w.voters || len(r.Names) != len(w.Members) {
		w.t.Errorf("the voters are %x and the names %v, want %d of %d", r.Voters, r.Names, w.voters, len(w.Members))
	}
	url := "http://" + etcdtest.UnusedAddress(w.t)
	token := "new-" + w.t.Name()
	return salvage.Job{
		QuorumLossID: "0123456789abcdef", Source: filepath.Join(w.Dir, name), Work: w.t.TempDir(),
		Target: filepath.Join(w.t.TempDir(), "data"), ClusterID: r.ClusterID, MemberID: r.MemberID,
		LastTerm: r.LastTerm, LastIndex: r.LastIndex, Expect: r.Content(), NewName: "new", NewPeerURL: url, NewToken: token,
		NewMemberID: etcdid.BootstrapMemberID(url, token), FirstPort: etcdtest.Ports(w.t, 3),
		Etcd: filepath.Join(w.Programs, "etcd"), Etcdutl: filepath.Join(w.Programs, "etcdutl"),
	}
}

func (w *world) salvage(job salvage.Job) podresult.SeedReport {
	w.t.Helper()
	report, err := salvage.Run(w.ctx(), job)
	w.must(err)
	return report
}

func (w *world) startRestored(job salvage.Job) {
	w.t.Helper()
	w.run("new", job.Target)
}

// has checks that exactly these keys exist, at a revision above those of the lost cluster.
func (w *world) has(keys []string) {
	w.t.Helper()
	ctx := w.ctx()
	c := w.Client("new")
	r, err := c.Get(ctx, "", clientv3.WithPrefix())
	w.must(err)
	got := map[string]string{}
	for _, kv := range r.Kvs {
		got[string(kv.Key)] = string(kv.Value)
	}
	for _, key := range keys {
		if got[key] != key {
			w.t.Errorf("%s is %q, want the key as its value", key, got[key])
		}
	}
	if len(got) != len(keys) || r.Header.Revision < 1_000_000_000 {
		w.t.Errorf("there are %d keys at revision %d, want %d above a billion", len(got), r.Header.Revision, len(keys))
	}
	list, err := c.MemberList(ctx)
	w.must(err)
	if len(list.Members) != 1 {
		w.t.Errorf("there are %d members, want 1", len(list.Members))
	}
}
