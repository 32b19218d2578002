//go:build integration

package sequences

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// kinds has what each kind of step does with its number. Members are numbered by age.
func (w *world) kinds() map[string]func(int) {
	onMember := func(actions ...func(*server)) func(int) {
		return func(n int) {
			m := w.serving()[n%len(w.serving())]
			for _, act := range actions {
				act(m)
			}
		}
	}
	crash := func(m *server) { w.kill(m); w.start(m) }
	recreate := func(m *server) { w.recreate(m) }
	return map[string]func(int){
		"minor":            func(n int) { w.minor = n },
		"count":            func(n int) { w.count = n },
		"create":           func(n int) { w.create(n, 0) },
		"late":             func(n int) { w.create(n, 1) },
		"manage":           w.manage,
		"write":            func(n int) { w.write(n, 10) },
		"large":            func(n int) { w.write(n, 600_000) }, // etcd replays its log in batches of 1 MiB
		"busy":             func(int) { w.record.keepWriting(w.t.Context()) },
		"idle":             w.idle,
		"add":              func(int) { w.replicas = min(w.replicas+1, maxVoters); w.add(planned) },
		"remove":           onMember(w.scaleDown),
		"replace":          onMember(w.replace),
		"restart":          onMember(w.restart),
		"kill":             onMember(crash),
		"kill-twice":       onMember(crash, crash),
		"recreate":         onMember(recreate),
		"recreate-kill":    onMember(recreate, crash),
		"outage":           func(int) { w.recreate(w.serving()...) },
		"lag":              onMember(w.lag),
		"transfer":         onMember(w.lead),
		"defragment":       onMember(w.defragment),
		"roll":             func(int) { w.reconcile(finished); w.roll(w.members) },
		"upgrade":          func(int) { w.upgrade(w.members) },
		"revert-upgrade":   func(int) { w.upgrade(w.members[:len(w.members)-1]) },
		"downgrade":        func(int) { w.downgrade(w.members) },
		"revert-downgrade": func(int) { w.downgrade(w.members[:len(w.members)-1]) },
		"restore":          onMember(func(m *server) { w.rebuild(m, w.backupJob) }),
		"recover":          onMember(func(m *server) { w.rebuild(m, w.salvageJob) }),
	}
}

func (w *world) take(step string) {
	w.played = append(w.played, step)
	kind, n, moment := parseStep(step)
	switch act := w.kinds()[kind]; {
	case act == nil:
		stop(invalid, "the step %q is unknown", step)
	case moment != "":
		w.deferred[moment] = append(w.deferred[moment], func() { act(n) })
	default:
		act(n)
	}
}

// reach takes the steps that were put off until this moment, before the operator can react to it.
func (w *world) reach(moment string) {
	steps := w.deferred[moment]
	delete(w.deferred, moment)
	for _, act := range steps {
		act()
	}
	w.checkVoters()
}

func (w *world) create(size, late int) {
	for w.replicas = size; len(w.members) < size; {
		w.members = append(w.members, w.newServer())
	}
	if w.start(w.members[:size-late]...); late > 0 {
		w.awaitState("there is a cluster version", func(c *state.Cluster) bool { return c.Etcd.ClusterVersion != "" })
		w.start(w.members[size-late:]...)
	}
	w.latch.Formed = true
}

// idle waits until neither the client, etcd nor the operator has anything left to do.
func (w *world) idle(int) {
	w.record.pause()
	w.reconcile(finished)
	w.awaitVersion(w.minor)
	w.reconcile(finished)
	// etcd reports a version up to 100 ms before it is in the database file. Hash commits first (mvcc/kvstore.go).
	for _, m := range w.voters() {
		w.await(m.Name+" has committed its database", func(ctx context.Context) error {
			_, err := m.maintenance().Hash(ctx, &etcdserverpb.HashRequest{})
			return err
		})
	}
}

func (w *world) write(n, size int) (revision int64) {
	for range n {
		w.await("a write succeeds", func(ctx context.Context) (err error) {
			w.record.client.Store(w.voters()[0].client)
			revision, err = w.record.put(ctx, size)
			return err
		})
	}
	return revision
}

func (w *world) leader() *server {
	id := w.healthyState().Etcd.Leader
	return w.members[slices.IndexFunc(w.members, func(m *server) bool { return m.id == id })]
}

// askLeader repeats a request until it succeeds, or its error shows that an earlier attempt did.
func (w *world) askLeader(what string, done error, request func(context.Context, etcd.Client) error) {
	w.await(what, func(ctx context.Context) error {
		if err := request(ctx, w.operator(w.leader())); !errors.Is(err, done) {
			return err
		}
		return nil
	})
}

func (w *world) lead(m *server) {
	w.askLeader(m.Name+" leads", nil, func(ctx context.Context, c etcd.Client) error { return c.MoveLeader(ctx, m.id) })
}

func (w *world) stepDown(m *server) {
	if others := without(w.voters(), m); len(others) > 0 && w.leader() == m {
		w.lead(others[0])
	}
}

func without(members []*server, m *server) []*server {
	return slices.DeleteFunc(slices.Clone(members), func(other *server) bool { return other == m })
}

// add adds the members that the spec asks for, each as a learner first.
func (w *world) add(mayContinue func(state.SnapshotTask) bool) {
	for len(w.members) < w.replicas {
		w.reconcile(func(task state.SnapshotTask) bool { return mayContinue(task) && !task.Enable && !task.Downgrading })
		m := w.newServer()
		w.askLeader(m.Name+" is added", nil, func(ctx context.Context, c etcd.Client) (err error) {
			m.id, err = c.AddLearner(ctx, m.PeerURL)
			return err
		})
		m.learner, w.members = true, append(w.members, m)
		w.reach("added")
		w.start(m)
		w.reach("joined")
		w.reconcile(repair)
		w.askLeader(m.Name+" is promoted", etcd.ErrNotLearner, func(ctx context.Context, c etcd.Client) error { return c.Promote(ctx, m.id) })
		m.learner = false
		w.reach("promoted")
	}
}

func (w *world) remove(m *server) {
	w.askLeader(m.Name+" is removed", etcd.ErrNotFound, func(ctx context.Context, c etcd.Client) error {
		w.disconnect(m) // it exits when it learns of its removal
		return c.Remove(ctx, m.id)
	})
	w.kill(m)
	w.members = without(w.members, m)
	w.reach("removed")
}

func (w *world) scaleDown(m *server) {
	if w.replicas > 1 {
		w.replicas--
		w.reconcile(planned)
		w.stepDown(m)
		w.remove(m)
	}
}

// replace repairs the loss of a member. If the majority needs the member, its successor joins first.
func (w *world) replace(m *server) {
	if w.replicas < 3 {
		w.replicas++
		w.add(planned)
		w.scaleDown(m)
		return
	}
	w.kill(m)
	w.reconcile(repair)
	w.repairedEarly = !w.latch.RaftSnapshot.FirstSaved && w.latch.RaftSnapshot.Count > 10000
	w.remove(m)
	w.add(repair)
}

// recreate loses Pods without a plan. The new ones keep the minor version of their data.
func (w *world) recreate(members ...*server) {
	w.kill(members...)
	for _, m := range members {
		m.count = w.podCount(m)
	}
	w.start(members...)
}

// lag makes a member miss so many entries that it may need a snapshot from the leader.
func (w *world) lag(m *server) {
	if w.kill(m); w.replicas >= 3 {
		w.reconcile(repair)
		w.healthyState()
		w.write(110, 10)
		w.recreate(w.serving()...) // a member that starts drops the entries before its snapshot
	}
	w.start(m)
}

func (w *world) restart(m *server) {
	w.reconcile(planned)
	w.stepDown(m)
	w.terminate(m)
	m.minor, m.count = w.minor, w.podCount(m)
	w.start(m)
}

func (w *world) roll(members []*server) {
	for _, m := range members {
		w.restart(m)
		w.reach("rolling")
	}
	w.reach("rolled")
}

func (w *world) defragment(m *server) {
	w.checkData() // the compaction would hide a difference in the history
	w.await("the history is compacted", func(ctx context.Context) error {
		_, err := m.client.Compact(ctx, w.write(2, 10)-1, clientv3.WithCompactPhysical())
		return err
	})
	w.stepDown(m)
	w.await(m.Name+" is defragmented", func(ctx context.Context) error { return w.operator(m).Defragment(ctx, 0) })
}

// awaitVersion waits until the cluster version and the data of all members are at a minor version.
func (w *world) awaitVersion(minor int) {
	w.awaitState("the cluster version is "+minorName(minor), func(c *state.Cluster) bool {
		return c.Etcd.ClusterVersion == minorName(minor) && every(c, func(m state.Member) bool {
			return m.Probe.Version == release(5) || releases.Minor(m.Probe.StorageVersion) == minorName(minor)
		})
	})
}

// upgrade takes members to the next minor version, and back again unless they are all the members.
func (w *world) upgrade(members []*server) {
	if release(w.minor+1) == "" {
		return
	}
	w.minor++
	w.lowerCounts()
	w.reconcile(planned)
	w.awaitVersion(w.minor - 1)
	if w.minor == 7 && w.oldLogs { // see forceRaftSnapshots in the planner
		w.enableDowngrade(5)
		w.endDowngrade(true)
		w.awaitVersion(6)
		w.oldLogs = false
	}
	if w.roll(members); len(members) < len(w.members) {
		w.minor--
		w.roll(members)
	}
}

// downgrade is the opposite of upgrade.
func (w *world) downgrade(members []*server) {
	if release(w.minor-1) == "" {
		return
	}
	w.minor--
	w.reconcile(planned)
	w.awaitVersion(w.minor + 1)
	w.enableDowngrade(w.minor)
	w.roll(members)
	reverted := len(members) < len(w.members)
	if w.endDowngrade(reverted); reverted {
		w.minor++
		w.roll(members)
	}
}

func (w *world) enableDowngrade(minor int) {
	w.downgrading = true
	w.askLeader("the downgrade is enabled", etcd.ErrLater, func(ctx context.Context, c etcd.Client) error {
		return c.EnableDowngrade(ctx, minorName(minor))
	})
	w.awaitVersion(minor)
}

// endDowngrade cancels the downgrade, or waits until etcd does. 3.5 reports it only on the peer port.
func (w *world) endDowngrade(cancel bool) {
	m := w.members[len(w.members)-1]
	w.await("the downgrade has ended", func(ctx context.Context) error {
		if cancel {
			_ = w.operator(m).CancelDowngrade(ctx) // its result proves nothing
		}
		response, err := (&http.Client{Timeout: 10 * time.Second}).Get(m.PeerURL + "/downgrade/enabled")
		if err != nil {
			return err
		}
		enabled, err := io.ReadAll(response.Body)
		return cmp.Or(err, response.Body.Close(), unless(string(enabled) == "false"))
	})
	w.downgrading = false
	w.checkVoters()
}

// rebuild replaces the cluster with a new one that begins with a member's data, and grows to the same size.
func (w *world) rebuild(source *server, prepare func(*server) salvage.Job) {
	w.record.pause()
	w.checkData()
	job := prepare(source)
	w.kill(w.members...)
	w.members, w.oldLogs, w.repairedEarly = nil, false, false
	w.latch.Generation++
	m := w.newServer()
	job.QuorumLossID, job.Work, job.Target, job.FirstPort = w.token(), m.Dir+".work", m.Dir, w.firstPort+3*maxVoters
	job.NewName, job.NewPeerURL, job.NewToken, job.NewMemberID = m.Name, m.PeerURL, w.token(), m.id
	job.Etcd, job.Etcdutl = filepath.Join(source.Programs, "etcd"), filepath.Join(source.Programs, "etcdutl")
	must(os.Mkdir(job.Work, 0o700))
	_, err := salvage.Run(w.t.Context(), job)
	must(err)
	w.members = []*server{m}
	w.start(m)
	w.write(1, 10) // etcd cannot hash a compacted revision
	w.add(planned)
}

func (w *world) backupJob(m *server) salvage.Job {
	stream, err := m.client.Snapshot(w.t.Context())
	must(err)
	backup, err := io.ReadAll(stream)
	must(cmp.Or(err, stream.Close()))
	return salvage.Job{Fill: func(_ context.Context, near string) (data salvage.Data, err error) {
		data.Database, data.Bump = filepath.Join(near, "db"), salvage.RevisionBump
		must(os.WriteFile(data.Database, backup[:len(backup)-sha256.Size], 0o600))
		data.Digest, err = datadir.Digest(data.Database)
		return data, err
	}}
}

func (w *world) salvageJob(m *server) salvage.Job {
	w.kill(w.members...)
	source := &datadir.Source{Dir: m.Dir, Copy: m.Dir + ".db"}
	defer source.Close()
	must(source.Open())
	r := source.Report
	return salvage.Job{Source: m.Dir, ClusterID: r.ClusterID, MemberID: r.MemberID, LastTerm: r.LastTerm, LastIndex: r.LastIndex}
}
