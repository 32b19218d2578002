package main

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/quorate/quorate/cmd/quorate-archive/internal/driver"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/archiver"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

// world runs the archive's real programs on a virtual clock, against a model of etcd, one storage call at a time.
type world struct {
	t      *testing.T
	random *rand.Rand
	etcd   *modelEtcd
	// s3 is the storage, or else the directory dir.
	s3     *storetest.S3
	dir    string
	window time.Duration
	ledger ledger
	// identities are all keys so far, and keys has a bit for each that is in the file secret. That is "" without encryption.
	identities []*age.X25519Identity
	keys       atomic.Uint32
	secret     string

	step     int
	running  map[string]*process
	reporter *reporter
	// outbox is the archiver's working directory, which outlasts its container.
	outbox string

	mu    sync.Mutex
	calls []call
	trace []string
	// backups are the states of the EtcdBackups that are Ready.
	backups map[string]promise
	// excused are the programs that have a true reason to fail, and restoring is the revision that the restore asks for.
	excused   map[string]bool
	restoring int64
}

// inWorld runs a test on a new world, whose archive has its first copy.
func inWorld(t *testing.T, seed uint64, onS3, encrypted bool, test func(*world)) {
	w := &world{
		random: rand.New(rand.NewPCG(seed, 0)), dir: t.TempDir(), outbox: t.TempDir(), window: 720 * time.Hour,
		running: map[string]*process{}, backups: map[string]promise{}, excused: map[string]bool{},
		ledger: ledger{objects: map[string]entry{}},
	}
	if onS3 {
		w.s3 = storetest.NewS3(t, storetest.Habits{Page: 4 + w.random.IntN(12)})
	}
	synctest.Test(t, func(t *testing.T) {
		w.t, w.etcd = t, startModelEtcd(t)
		defer w.close()
		if w.keys.Store(1); encrypted {
			w.secret = filepath.Join(t.TempDir(), "identity")
			w.setKeys(w.newKey())
		}
		w.write()
		w.startArchiver()
		w.settle(1)
		test(w)
	})
}

func (w *world) close() {
	for name := range w.running {
		w.kill(name)
	}
	if w.t.Failed() {
		w.t.Log(strings.Join(w.trace, "\n"))
	}
}

func (w *world) must(err error) {
	if w.t.Helper(); err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) note(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.trace = append(w.trace, time.Now().UTC().Format("15:04:05 ")+fmt.Sprintf(format, args...))
}

// Write adds the programs' logs to the trace.
func (w *world) Write(line []byte) (int, error) {
	w.note("  %s", bytes.TrimSpace(line))
	return len(line), nil
}

func (w *world) fail(format string, args ...any) {
	w.note("FAILED HERE")
	w.t.Errorf(format, args...)
}

func (w *world) write() {
	kind := mvccpb.Event_PUT
	if w.random.IntN(5) == 0 {
		kind = mvccpb.Event_DELETE
	}
	w.etcd.write(fmt.Sprint("key ", w.random.IntN(6)), kind)
	w.note("write revision %d", w.etcd.revision())
	synctest.Wait()
}

func (w *world) newKey() uint32 {
	identity, err := age.GenerateX25519Identity()
	w.must(err)
	w.identities = append(w.identities, identity)
	return 1 << (len(w.identities) - 1)
}

// setKeys changes the Secret. A program that loses a key while it runs may fail.
func (w *world) setKeys(keys uint32) {
	w.note("the Secret has the keys %b", keys)
	var content []byte
	for i, identity := range w.identities {
		if keys&(1<<i) != 0 {
			content = fmt.Appendln(content, identity)
		}
	}
	w.must(os.WriteFile(w.secret, content, 0o600))
	if lost := w.keys.Swap(keys) &^ keys; lost != 0 {
		for name := range w.running {
			w.excused[name] = true
		}
	}
}

func (w *world) isRunning(name string) bool {
	return w.running[name] != nil && !w.running[name].done.Load()
}

// start runs a program, unless it is running. The test fails if the program does, without a true reason.
func (w *world) start(name string, program func(ctx context.Context, storage store.Store, work string) error) {
	if w.isRunning(name) {
		return
	}
	w.note("start %s", name)
	ctx, stop := context.WithCancel(w.t.Context())
	p, work := &process{w: w, name: name, stop: stop}, w.t.TempDir()
	var err error
	if p.storage, err = store.NewDirectory(w.dir); w.s3 != nil {
		p.storage = p.bucket()
	}
	w.must(err)
	var storage store.Store = driver.Unencrypted{Store: p}
	if w.secret != "" {
		storage, err = driver.Encrypt(p, w.secret)
		w.must(err)
	}
	w.running[name], w.excused[name] = p, false
	go func() {
		defer p.done.Store(true)
		defer stop()
		err := program(ctx, storage, work)
		if w.note("%s ends: %v", name, err); err != nil && !p.killed.Load() && !w.isTrue(name, err) {
			w.fail("%s failed without a true reason: %v", name, err)
		}
	}()
	synctest.Wait()
}

// isTrue reports whether a program may end with an error. Nothing is ever damaged in this world, so the only reasons
// are keys, retention, and revisions that were never archived.
func (w *world) isTrue(name string, err error) bool {
	switch text := err.Error(); {
	case name == "restore" && w.restoring != 0:
		return w.excused[name]
	case strings.Contains(text, "try again"): // the state that it chose has expired or lost its key
		return name == "restore" && !archive.IsRefusal(err) && (w.window <= time.Hour || w.excused[name])
	default:
		return w.excused[name] && (strings.Contains(text, "identity") || strings.Contains(text, "encryption key"))
	}
}

func (w *world) kill(name string) {
	p := w.running[name]
	if p == nil || p.killed.Load() {
		return
	}
	w.note("kill %s", name)
	p.killed.Store(true)
	p.stop()
	for w.serve(func(c call) bool { return c.by == p }) {
	}
}

// serve lets one of the selected calls reach the storage, and reports whether there was one.
func (w *world) serve(selected func(call) bool) bool {
	synctest.Wait()
	w.mu.Lock()
	ready := slices.DeleteFunc(slices.Clone(w.calls), func(c call) bool { return !selected(c) })
	w.mu.Unlock()
	if len(ready) == 0 {
		return false
	}
	for name, revision := range map[string]int64{"restore": w.restoring, "keeper": 0} {
		if w.isRunning(name) && !w.excused[name] {
			w.excused[name] = !w.ledger.promised(revision, w.keys.Load()).restorable
		}
	}
	slices.SortFunc(ready, func(a, b call) int { return strings.Compare(a.String(), b.String()) })
	c := ready[w.random.IntN(len(ready))]
	w.note("%s", c)
	w.mu.Lock()
	w.calls = slices.DeleteFunc(w.calls, func(other call) bool { return other == c })
	w.mu.Unlock()
	close(c.turn)
	synctest.Wait()
	return true
}

// drain serves all calls, while no time passes.
func (w *world) drain() {
	for w.serve(func(call) bool { return true }) {
	}
}

// tick lets a second pass, and asks for a report as often as the operator does.
func (w *world) tick() {
	time.Sleep(time.Second)
	if synctest.Wait(); time.Now().Unix()%15 == 0 && w.isRunning("archiver") {
		w.reporter.refresh(w.t.Context(), w.reporter.state().Lineage, time.Time{})
		synctest.Wait()
	}
}

// settle lets some seconds pass with a storage that answers at once.
func (w *world) settle(seconds int) {
	for w.drain(); seconds > 0; seconds-- {
		w.tick()
		w.drain()
	}
}

func (w *world) startArchiver() {
	w.start("archiver", func(ctx context.Context, storage store.Store, _ string) error {
		client, err := w.etcd.connect()
		if err != nil {
			return err
		}
		defer func() { _ = client.Close() }() // it reports that it was closed
		a, r, err := newArchiver(archiver.Options{
			Client: client, Metrics: []string{"in-memory"}, ReadMetrics: w.etcd.metrics,
			Work: w.outbox, Interval: time.Second, Buffer: 1 << 20,
			Log: slog.New(slog.NewTextHandler(w, nil)),
		}, storage)
		if w.reporter = r; err != nil {
			return err
		}
		return a.Run(ctx)
	})
}

// keeper has a restore test that compares the copy with the client's record, instead of starting etcd.
func (w *world) keeper(work string) *keeper {
	return &keeper{work: work, window: w.window, log: w, keys: archive.FolderKeyChecks{}, test: func(string) archive.RestoreTest {
		return func(_ context.Context, snapshot string, revision int64, _ int) (string, error) {
			_, err := w.etcd.compare(snapshot, revision)
			return "3.6.0", err
		}
	}}
}

func (w *world) startKeeper() {
	w.start("keeper", func(ctx context.Context, storage store.Store, work string) error {
		return w.keeper(work).keep(ctx, archive.CacheDescriptions(storage))
	})
}

func (w *world) startBackup() {
	name, asked := fmt.Sprint("backup-", w.step), promise{revision: w.etcd.revision(), users: w.etcd.users.Load()}
	w.start("backup", func(ctx context.Context, storage store.Store, work string) error {
		taken, err := take(ctx, archive.CacheDescriptions(storage), w.etcd.connect, *w.keeper(work), archive.NamedBackup{Name: name}, false)
		if err == nil {
			w.backups[name] = promise{revision: max(asked.revision, taken.Full.Revision), users: asked.users}
		}
		return err
	})
}

// startRestore judges the result: it must be exact, and no older than what is owed.
func (w *world) startRestore(target archive.Target, owed promise) {
	if w.isRunning("restore") {
		return
	}
	newest := target == archive.Target{}
	if w.restoring = 0; !newest {
		w.restoring = owed.revision
	}
	w.start("restore", func(ctx context.Context, storage store.Store, work string) error {
		w.note("it asks for %+v, and is owed %+v", target, owed)
		point, err := archive.Find(ctx, storage, target)
		out := filepath.Join(work, "restored.db")
		if err == nil {
			_, err = archive.Build(ctx, storage, point, work, out)
		}
		if err != nil {
			if owed.restorable {
				w.fail("the restore must work by now: %v", err)
			}
			return err
		}
		switch users, err := w.etcd.compare(out, point.Path.Revision); {
		case err != nil:
			w.fail("the restore is not exact: %v", err)
		case point.Path.Revision < owed.revision, !newest && point.Path.Revision != owed.revision:
			w.fail("the restore has the wrong state: %s, want revision %d", point, owed.revision)
		case users < owed.users:
			w.fail("the restore has former users: %d, want %d", users, owed.users)
		}
		return nil
	})
}

// mustRestore accepts no refusal.
func (w *world) mustRestore(target archive.Target, owed promise) {
	w.drain()
	owed.restorable = true
	w.startRestore(target, owed)
	w.drain()
}

func (w *world) mustRestoreNewest() {
	w.mustRestore(archive.Target{}, promise{revision: w.etcd.revision(), users: w.etcd.users.Load()})
}

// skip lets time pass cheaply, without an archiver. Then segments are old enough to be merged or to expire.
func (w *world) skip(d time.Duration) {
	w.kill("archiver")
	w.kill("backup") // its deadline is shorter
	time.Sleep(d)
	w.startArchiver()
}
