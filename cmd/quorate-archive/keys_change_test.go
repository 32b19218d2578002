package main

import (
	"context"
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// read runs a function with the storage and the current keys, while no time passes.
func (w *world) read(do func(context.Context, store.Store) error) {
	w.start("reader", func(ctx context.Context, storage store.Store, _ string) error { return do(ctx, storage) })
	w.drain()
}

func (w *world) report() (r report.Report) {
	w.read(func(ctx context.Context, _ store.Store) error { r = w.reporter.report(ctx, time.Time{}); return nil })
	return r
}

// offered returns what archive list and the plugin's check say.
func (w *world) offered() (l contents.Lineage, check contents.Check) {
	w.read(func(ctx context.Context, storage store.Store) error {
		listed, err := archive.Contents(ctx, storage)
		if err != nil {
			return err
		}
		l = listed.Lineages[0]
		check, err = checkTarget(ctx, storage, archive.Target{})
		return err
	})
	return l, check
}

func (w *world) writeSegments(n int) {
	for range n {
		w.write()
		w.settle(2)
	}
}

func TestKeys_Replaced(t *testing.T) {
	for name, writes := range map[string]int{"in an idle cluster, whose next copy has the same bytes": 0, "after writes": 3} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 0, false, true, func(w *world) {
				w.writeSegments(writes)
				for range 2 {
					if r := w.report(); r.NeedsKey() {
						w.fail("a key is missed before the change: %+v", r.Locked)
					}
					w.setKeys(w.newKey())
					if l, check := w.offered(); l.Newest != nil || len(l.Stretches) > 0 || l.Problem == "" || check.Refusal == "" {
						w.fail("unreadable states are offered: %+v, %+v", l, check)
					}
					if !w.report().NeedsKey() {
						w.fail("the first report after the change does not show it")
					}
					w.settle(2)
					w.mustRestoreNewest()
					if r := w.report(); r.Locked == nil || r.NeedsKey() {
						w.fail("after the new copy, the locked range is %+v", r.Locked)
					}
					if l, check := w.offered(); len(l.Stretches) != 1 || l.Stretches[0].From.Revision != w.etcd.revision() || check.Refusal != "" {
						w.fail("after the new copy, it offers %+v, %+v", l, check)
					}
				}
				if w.setKeys(0b111); w.report().Locked != nil {
					w.fail("a key is missed although all are back")
				}
				w.mustRestore(archive.Target{Revision: 2}, promise{revision: 2})
			})
		})
	}
}

func TestKeys_RetentionAfterLoss(t *testing.T) {
	inWorld(t, 0, false, true, func(w *world) {
		w.window = 3 * time.Hour
		w.writeSegments(3)
		locked := slices.Collect(maps.Keys(w.ledger.objects))
		w.setKeys(w.newKey())
		w.settle(20)
		for _, want := range []int{len(locked), len(locked), 0} { // the new copy is first tested after two hours
			w.writeSegments(2)
			w.skip(2 * time.Hour)
			w.startKeeper()
			w.settle(2)
			left := slices.DeleteFunc(slices.Clone(locked), func(name string) bool { return w.ledger.objects[name].last == 0 })
			if proof := w.report().Proof; len(left) != want || proof == nil || proof.Revision != w.etcd.revision() {
				w.fail("%d locked objects are left, want %d, and the last restore test is %+v", len(left), want, proof)
			}
		}
	})
}

func TestKeep_FailsWithoutKeyForCurrentLineage(t *testing.T) {
	inWorld(t, 0, false, true, func(w *world) {
		w.writeSegments(2)
		w.setKeys(w.newKey())
		w.read(func(ctx context.Context, storage store.Store) error {
			then := time.Now().Add(-24 * time.Hour)
			abandoned := store.Within(storage, archive.NewLineage(1, "", 0, then).ID)
			if err := archive.MarkComplete(ctx, abandoned, 1, then); err != nil {
				return err
			}
			if err := w.keeper(w.t.TempDir()).keep(ctx, storage); !errors.Is(err, archive.ErrNoKey) {
				w.fail("a run that tested nothing returns %v", err)
			}
			return nil
		})
	})
}

func TestKeys_Invalid(t *testing.T) {
	inWorld(t, 0, false, true, func(w *world) {
		w.report()
		w.setKeys(0)
		w.settle(31)
		var r report.Report
		go func() { r = w.reporter.report(w.t.Context(), time.Time{}) }()
		if w.drain(); !r.Unreadable || r.Fault != report.FaultKey {
			w.fail("an idle archiver without a key reports %+v", r)
		}
	})
}

func TestKeys_AddedToPlainArchive(t *testing.T) {
	inWorld(t, 0, false, false, func(w *world) {
		w.writeSegments(2)
		w.secret = filepath.Join(w.t.TempDir(), "identity")
		w.setKeys(w.newKey())
		w.mustRestoreNewest()
	})
}
