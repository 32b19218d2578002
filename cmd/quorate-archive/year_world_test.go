//go:build integration

package main

import (
	"bytes"
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/archiver"
	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// year is a real etcd with its archive, and the client's record of what was written.
type year struct {
	plan
	t        *testing.T
	random   *rand.Rand
	bucket   *countingBucket
	programs archive.Programs
	work     string
	server   *etcdtest.Server
	client   *clientv3.Client
	archiver *archiver.Archiver
	// lineage is empty until the cluster has one.
	lineage string
	// offset turns the system's time into the true time of the test.
	offset          atomic.Int64
	day, lastDenied int
	costs           map[string]cost

	revision int64
	// keys has the checksums of the current values, and states some of the earlier ones.
	keys    map[string]uint32
	states  []pastState
	backups map[string]pastState
	// secret is a value that changes on each day with writes. overwritten has the day on which that happened to each,
	// except for those that are kept on purpose.
	secret      string
	overwritten map[string]int
	secretsIn   map[string][]string
}

// pastState is what the client had written. Its time is zero if it can be restored only by its revision.
type pastState struct {
	day      int
	revision int64
	time     time.Time
	keys     map[string]uint32
}

func newYear(t *testing.T, random *rand.Rand) *year {
	dir := etcdtest.Programs(t, scope.EtcdMinor())
	y := &year{
		t: t, random: random, bucket: &countingBucket{objects: map[string][]byte{}}, work: t.TempDir(),
		programs: archive.Programs{Etcd: dir + "/etcd", Etcdutl: dir + "/etcdutl", FirstPort: etcdtest.Ports(t, 3)},
		server:   etcdtest.Start(t, scope.EtcdMinor(), filepath.Join(t.TempDir(), "data")),
		keys:     map[string]uint32{}, backups: map[string]pastState{},
		overwritten: map[string]int{}, secretsIn: map[string][]string{},
	}
	y.client = y.server.Client()
	for i := range 200 { // most of a database does not change
		y.write(fmt.Sprint("constant/", i), strings.Repeat("c", 1000), time.Time{})
	}
	return y
}

func (y *year) must(err error) {
	if y.t.Helper(); err != nil {
		y.t.Fatalf("day %d: %v", y.day, err)
	}
}

func (y *year) fail(format string, args ...any) {
	y.t.Helper()
	y.t.Errorf("day %d is wrong: %s", y.day, fmt.Sprintf(format, args...))
}

func (y *year) expect(what string, err error) {
	if y.t.Helper(); err != nil {
		y.fail("%s: %v", what, err)
	}
}

// await lets the year continue after a failure, so that one run shows all faults.
func (y *year) await(what string, done func() bool) {
	y.t.Helper()
	for end := time.Now().Add(time.Minute); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			y.fail("timeout until %s", what)
			return
		}
	}
}

func (y *year) now() time.Time { return time.Now().Add(time.Duration(y.offset.Load())) }

func (y *year) withClock(wrongBy time.Duration) context.Context {
	return clock.With(y.t.Context(), func() time.Time { return y.now().Add(wrongBy) })
}

func (y *year) state(at time.Time) pastState {
	return pastState{day: y.day, revision: y.revision, time: at, keys: maps.Clone(y.keys)}
}

// write puts a value, or deletes an existing key if that is empty. With a time, it also stores the segment that an
// archiver would have.
func (y *year) write(key, value string, at time.Time) {
	op, event := clientv3.OpPut(key, value), &mvccpb.Event{Type: mvccpb.Event_DELETE, Kv: &mvccpb.KeyValue{Key: []byte(key)}}
	if _, exists := y.keys[key]; exists && value == "" {
		op = clientv3.OpDelete(key)
		delete(y.keys, key)
	} else {
		y.keys[key] = crc32.ChecksumIEEE([]byte(value))
	}
	r, err := y.client.Txn(y.t.Context()).Then(op, clientv3.OpGet(key)).Commit()
	y.must(err)
	if y.revision = r.Header.Revision; at.IsZero() || !y.isLogged() {
		return
	}
	for _, kv := range r.Responses[1].GetResponseRange().Kvs {
		event = &mvccpb.Event{Kv: kv}
	}
	e, err := archive.NewEvent(event)
	y.must(err)
	w, err := archive.NewSegmentWriter()
	y.must(err)
	y.must(w.AddRevision(archive.Revision{Number: y.revision, Time: at, Events: []archive.Event{e}}))
	s, content, err := w.Seal()
	y.must(err)
	y.must(y.bucket.Create(y.t.Context(), y.lineage+"/"+s.Name(), bytes.NewReader(content)))
}

func (y *year) isLogged() bool { return y.lineage != "" && !y.snapshots && !y.hibernated }

func (y *year) passDaytime() {
	morning := y.now().Add(time.Minute)
	y.offset.Add(int64(oneDay))
	if y.writes > 0 {
		y.writeAll(morning)
		return
	}
	for at := morning; y.isLogged() && at.Before(y.now().Add(-time.Minute)); at = at.Add(archive.HeadInterval) {
		y.must(archive.MarkComplete(y.t.Context(), store.Within(y.bucket, y.lineage), y.revision, at))
	}
	if y.isLogged() {
		y.states = append(y.states, y.state(morning.Add(time.Hour)))
	}
}

func (y *year) writeAll(at time.Time) {
	y.overwritten[y.secret], y.secret = y.day, fmt.Sprintf("secret-%04d", y.day)
	y.write("password", y.secret, at)
	remembered := y.random.IntN(y.writes)
	for i := range y.writes {
		at = at.Add(23 * time.Hour / time.Duration(y.writes))
		value := fmt.Sprint(at.Unix(), strings.Repeat(" heartbeat", y.size/10))
		if y.random.IntN(10) == 0 {
			value = ""
		}
		if y.write(fmt.Sprint("key/", y.random.IntN(5)), value, at); i == remembered && y.isLogged() {
			y.states = append(y.states, y.state(at.Add(time.Second)))
		}
	}
	y.write("last", "x", at.Add(time.Minute))
	// Otherwise etcd itself still has the old values, and sends them with each snapshot.
	_, err := y.client.Compact(y.t.Context(), y.revision, clientv3.WithCompactPhysical())
	y.must(err)
	_, err = y.client.Defragment(y.t.Context(), y.server.URL())
	y.must(err)
}

func (y *year) startArchiver() (stop func()) {
	a, _, err := newArchiver(archiver.Options{
		Client: y.client, Metrics: []string{y.server.URL() + "/metrics"}, Work: y.t.TempDir(),
		Interval: time.Millisecond, Buffer: 1 << 30, Log: slog.New(slog.DiscardHandler),
	}, y.bucket)
	y.must(err)
	ctx, cancel := context.WithCancel(y.withClock(y.archiverClock))
	ended := make(chan error, 1)
	go func() { ended <- a.Run(ctx) }()
	y.await("the archiver has started", func() bool { return a.State().Lineage != "" })
	y.archiver, y.lineage = a, a.State().Lineage
	return func() {
		cancel()
		y.expect("the archiver", <-ended)
	}
}

func (y *year) survey() report.Report {
	r, _, err := y.archiver.Survey(y.withClock(y.archiverClock))
	y.must(err)
	return r
}

func (y *year) keeper() *keeper {
	return &keeper{work: y.work, window: time.Duration(*yearWindow) * oneDay, log: io.Discard, test: y.programs.RestoreTest}
}

func (y *year) keep() (err error) {
	y.costs["keeper"] = y.bucket.measure(func() { err = y.keeper().keep(y.withClock(y.keeperClock), archive.CacheDescriptions(y.bucket)) })
	return err
}

// backUp takes a named backup, or a scheduled snapshot if there is no name.
func (y *year) backUp(name string) {
	connect := func() (*clientv3.Client, error) { return y.server.Client(), nil }
	_, err := take(y.withClock(y.keeperClock), archive.CacheDescriptions(y.bucket), connect, *y.keeper(), archive.NamedBackup{Name: name}, name == "")
	y.expect("the snapshot", err)
	if y.states = append(y.states, y.state(time.Time{})); name != "" {
		y.backups[name], y.secret = y.state(time.Time{}), ""
	}
}

// replaceCluster continues with a cluster that is restored from the archive.
func (y *year) replaceCluster() {
	y.must(y.restoreNewest())
	y.server = etcdtest.Restore(y.t, scope.EtcdMinor(), y.restoredFile(), "--bump-revision=1000000000", "--mark-compacted")
	y.client, y.lineage, y.secret = y.server.Client(), "", "" // the last state of a lineage is kept
	y.write("restored", fmt.Sprint(y.day), time.Time{})
}

// damage corrupts the object that the plan names, if any. A repair can leave two for the same revisions, whose names
// differ in the checksum. Only the one that a restore would use is tested, so both are corrupted.
func (y *year) damage() (last string) {
	names := slices.DeleteFunc(slices.Collect(maps.Keys(y.bucket.all())), func(name string) bool {
		return y.damaged == "" || !strings.HasSuffix(name, y.damaged) || strings.Contains(name, "/damaged/")
	})
	if len(names) == 0 {
		return ""
	}
	last = slices.Max(names)
	for _, name := range names {
		if strings.HasPrefix(name, last[:strings.LastIndex(last, "-")]) {
			y.t.Logf("day %d: corrupting %s", y.day, name)
			y.bucket.corrupt(name)
		}
	}
	return last
}
