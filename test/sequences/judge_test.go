//go:build integration

package sequences

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// Nothing in this file uses the product's code.

var (
	configuration = regexp.MustCompile(`^switched to configuration voters=\(([\w ]*)\)(?: learners=\(([\w ]*)\))?`)
	fatalLine     = regexp.MustCompile(`(?m)^(panic: |\{"level":"(fatal|panic)").{0,400}`)
)

// raftDifference describes how raft's own voters and learners differ from the acknowledged ones, or is empty. Only the
// log shows them on every member. etcd's member list stays right when they are wrong.
func (w *world) raftDifference(m *server) string {
	log := m.Log()
	last := configuration.FindStringSubmatch(log[max(0, strings.LastIndex(log, "switched to configuration")):])
	if last == nil {
		return m.Name + " has logged no configuration"
	}
	base := 10
	if m.minor >= 7 {
		base = 16
	}
	var got, want []string
	names, roles := map[string]string{}, map[bool]string{true: "(learner)"}
	for _, other := range w.members {
		names[strconv.FormatUint(other.id, base)] = other.Name
		want = append(want, other.Name+roles[other.learner])
	}
	for i, ids := range last[1:] {
		for id := range strings.FieldsSeq(ids) {
			got = append(got, cmp.Or(names[strings.TrimLeft(id, "0")], "removed")+roles[i == 1])
		}
	}
	slices.Sort(got)
	if slices.Sort(want); slices.Equal(got, want) {
		return ""
	}
	return fmt.Sprintf("raft on %s (%s) has %v instead of %v", m.Name, minorName(m.minor), got, want)
}

// checkVoters judges each member once it has applied everything that was committed.
func (w *world) checkVoters() {
	var committed uint64
	w.await("a majority serves", func(ctx context.Context) error {
		m := w.voters()[0]
		if _, err := m.client.Get(ctx, "none"); err != nil {
			return err
		}
		w.record.client.Store(m.client)
		s, err := m.maintenance().Status(ctx, &etcdserverpb.StatusRequest{})
		committed = s.GetRaftIndex()
		return err
	})
	for _, m := range w.serving() {
		w.await(m.Name+" has caught up", func(ctx context.Context) error {
			s, err := m.maintenance().Status(ctx, &etcdserverpb.StatusRequest{})
			// A snapshot advances only the committed index.
			return cmp.Or(err, unless(s.GetRaftAppliedIndex() >= committed || s.GetRaftIndex() >= committed && w.raftDifference(m) == ""))
		})
		w.await(m.Name+" has the right voters", func(context.Context) error { return unless(w.checkRaft(m)) })
	}
}

// checkRaft reports whether raft has the right members. A difference must last, because the log arrives with a delay.
func (w *world) checkRaft(m *server) bool {
	difference := w.raftDifference(m)
	switch {
	case difference == "":
		m.staleSince = time.Time{}
	case m.staleSince.IsZero():
		m.staleSince = time.Now()
	case time.Since(m.staleSince) > 5*time.Second:
		stop(staleVoters, "%s", difference)
	}
	return difference == ""
}

// checkProcesses finds members that have exited, or that never catch up because they lack a membership change.
func (w *world) checkProcesses() {
	for _, m := range w.members {
		if !m.running {
			continue
		}
		if code, exited := m.Exited(); exited {
			stop(crashed, "%s (%s) exited with code %d: %s", m.Name, minorName(m.minor), code, fatalLine.FindString(m.Log()))
		}
		if strings.Contains(m.Log(), `"shouldApplyV3":false,"error"`) {
			w.checkRaft(m)
		} else if len(w.members) == 1 && strings.Contains(m.Log(), "failed to publish") && w.raftDifference(m) != "" {
			stop(lostRemoval, "%s", w.raftDifference(m))
		}
	}
}

// maintenance uses the client's connection, whereas the client's own methods open one for each call.
func (m *server) maintenance() etcdserverpb.MaintenanceClient {
	return etcdserverpb.NewMaintenanceClient(m.client.ActiveConnection())
}

// checkData requires every acknowledged write on every voter, and equal hashes.
func (w *world) checkData() {
	var revision int64
	hashes := map[uint32][]string{}
	for _, m := range w.voters() {
		w.await(m.Name+" returns its data", func(ctx context.Context) error {
			missing := w.record.acknowledged()
			all, err := m.client.Get(ctx, "", clientv3.WithPrefix())
			if err != nil {
				return err
			}
			for _, kv := range all.Kvs {
				if missing[string(kv.Key)] == (write{string(kv.Value), kv.ModRevision}) {
					delete(missing, string(kv.Key))
				}
			}
			if len(missing) > 0 {
				stop(differentData, "%s lacks %d acknowledged writes", m.Name, len(missing))
			}
			revision = cmp.Or(revision, all.Header.Revision)
			h, err := m.maintenance().HashKV(ctx, &etcdserverpb.HashKVRequest{Revision: revision})
			if err == nil {
				hashes[h.Hash] = append(hashes[h.Hash], m.Name)
			}
			return err
		})
	}
	if len(hashes) > 1 {
		stop(differentData, "the hashes at revision %d are %v", revision, hashes)
	}
}

// record is the client's record. Each attempt has its own key, so a write with an unknown outcome hides no other.
type record struct {
	client   atomic.Pointer[clientv3.Client]
	attempts atomic.Int64
	writes   sync.Map
	writer   sync.WaitGroup
	busy     atomic.Bool
}

type write struct {
	value    string
	revision int64
}

func (r *record) put(ctx context.Context, size int) (revision int64, err error) {
	key := fmt.Sprint(r.attempts.Add(1))
	value := key + strings.Repeat("x", size)
	response, err := r.client.Load().Put(ctx, key, value)
	if err != nil {
		return 0, err
	}
	r.writes.Store(key, write{value, response.Header.Revision})
	return response.Header.Revision, nil
}

func (r *record) acknowledged() map[any]any { return maps.Collect(r.writes.Range) }

// keepWriting writes in the background until pause is called.
func (r *record) keepWriting(ctx context.Context) {
	r.pause()
	r.busy.Store(true)
	r.writer.Go(func() {
		for ; r.busy.Load(); time.Sleep(100 * time.Millisecond) {
			attempt, cancel := context.WithTimeout(ctx, time.Second)
			_, _ = r.put(attempt, 10) // only acknowledged writes count
			cancel()
		}
	})
}

func (r *record) pause() {
	r.busy.Store(false)
	r.writer.Wait()
}
