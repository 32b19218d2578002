package main

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

var (
	seeds     = flag.Uint64("seeds", 24, "how many interleavings TestInterleavings runs")
	firstSeed = flag.Uint64("first-seed", 0, "the seed of the first one")
)

// The archiver, the keeper with its restore test, an EtcdBackup and a restore take turns at every storage call, while
// they crash and stall, and while users and keys change. Odd seeds use the S3 model, and even ones a directory.
func TestInterleavings(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { inWorld(t, seed, seed%2 == 1, seed%4 >= 2, (*world).interleave) })
	}
}

// A merge between two pages of a listing hides the end of the log. Few seeds have that order.
func TestRestore_KeeperRunsAfterEachCall(t *testing.T) {
	for calls, overtaken := 0, true; overtaken && !t.Failed(); calls++ {
		inWorld(t, 0, true, false, func(w *world) {
			w.s3.Become(storetest.Habits{Page: 5})
			for range 4 {
				w.write()
				w.settle(2)
			}
			w.kill("archiver")
			time.Sleep(2 * time.Hour)
			w.startRestore(archive.Target{}, promise{revision: w.etcd.revision(), restorable: true})
			for range calls {
				overtaken = w.serve(func(call) bool { return true })
			}
			for w.startKeeper(); w.serve(func(c call) bool { return c.by.name == "keeper" }); {
			}
			w.drain()
		})
	}
}

func (w *world) interleave() {
	if w.random.IntN(2) == 0 {
		w.window = time.Hour
	}
	for range 2 {
		for range 2 + w.random.IntN(5) {
			w.write()
			w.settle(2)
		}
		if w.random.IntN(4) > 0 {
			w.outbox = w.t.TempDir() // no final head tells a reader where the log ends
		}
		w.skip(61 * time.Minute)
		if w.random.IntN(2) == 0 {
			w.overtake()
		}
		// Each round leaves out some kinds of events, so that the others meet more often.
		events := slices.DeleteFunc(w.events(), func(func()) bool { return w.random.IntN(3) == 0 })
		events = append(events, w.startKeeper, w.restoreSomething, w.restoreSomething)
		for range 35 {
			w.step++
			events[w.random.IntN(len(events))]()
			w.serveSome()
		}
	}
	w.checkEnd()
}

var programs = []string{"archiver", "keeper", "backup", "restore"}

func (w *world) anyProgram() string { return programs[w.random.IntN(len(programs))] }

func (w *world) events() []func() {
	return []func(){
		func() { w.write(); w.tick() },
		func() { w.write(); w.tick(); w.tick() },
		w.tick, w.startBackup, w.changeUsers, w.changeKeys, w.crash, w.etcd.compact, w.overtake,
		func() { w.stall(w.anyProgram(), "") },
		func() { w.stall("archiver", ".db.zst") },
	}
}

// serveSome lets each program make no call, a few or many.
func (w *world) serveSome() {
	for range 3 {
		name := w.anyProgram()
		ready := func(c call) bool {
			return c.by.name == name && (w.step >= c.by.stalledUntil || !strings.Contains(c.what, c.by.stalledOn))
		}
		for n := 1 << w.random.IntN(6); n > 0 && w.serve(ready); n-- {
		}
	}
}

// overtake runs the whole keeper while a restore is somewhere in the log, which chance alone seldom does.
func (w *world) overtake() {
	w.restoreSomething()
	ofRestore := func(c call) bool { return c.by.name == "restore" }
	for range 1 + w.random.IntN(4) {
		w.serve(ofRestore)
		for w.serve(func(c call) bool { return ofRestore(c) && !strings.Contains(c.what, "/log/") }) {
		}
	}
	for w.startKeeper(); w.serve(func(c call) bool { return c.by.name == "keeper" }); {
	}
}

func (w *world) stall(name, on string) {
	if p := w.running[name]; p != nil {
		p.stalledUntil, p.stalledOn = w.step+w.random.IntN(20), on
	}
}

func (w *world) crash() {
	name := w.anyProgram()
	if w.kill(name); name == "archiver" {
		if w.random.IntN(2) == 0 {
			w.outbox = w.t.TempDir() // the Pod is lost too
		}
		w.startArchiver()
	}
}

// changeUsers sometimes waits until the archiver has read the metrics.
func (w *world) changeUsers() {
	w.note("the users change to %d", w.etcd.users.Add(1))
	for range 16 * w.random.IntN(2) {
		w.tick()
	}
}

// changeKeys adds, replaces, removes or brings back keys.
func (w *world) changeKeys() {
	if w.secret == "" {
		return
	}
	if len(w.identities) < 3 {
		w.newKey()
	}
	w.setKeys(1 + w.random.Uint32N(1<<len(w.identities)-1))
}

func (w *world) restoreSomething() {
	var target archive.Target
	if w.random.IntN(4) == 0 {
		target.Revision = 1 + w.random.Int64N(w.etcd.revision())
	}
	w.startRestore(target, w.ledger.promised(target.Revision, 0))
}

// checkEnd expects the archive to heal by itself, and to have lost nothing that the former keys could restore.
func (w *world) checkEnd() {
	w.settle(50)
	w.mustRestoreNewest()
	w.startKeeper()
	w.mustRestoreNewest()
	if w.secret != "" {
		w.setKeys(1<<len(w.identities) - 1)
	}
	for _, name := range slices.Sorted(maps.Keys(w.backups)) {
		w.mustRestore(archive.Target{Name: name}, w.backups[name])
	}
	if w.window > time.Hour {
		w.mustRestore(archive.Target{Revision: 4}, promise{revision: 4})
	}
	if w.ledger.marked != "" {
		w.fail("an intact object is marked: %s", w.ledger.marked)
	}
}
