package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/archive/store"
)

// verify runs the command with a clock that is off by skew, and returns its output and its error as text. It checks that
// nothing is written, and that no data stays on the disk.
func (w *world) verify(skew time.Duration, test func(string) archive.RestoreTest) string {
	var out strings.Builder
	begin := len(w.trace)
	w.start("verify", func(ctx context.Context, storage store.Store, work string) error {
		v := verifier{maxAge: 15 * time.Minute, work: work, test: test, out: &out, log: &out}
		if err := v.run(clock.With(ctx, func() time.Time { return time.Now().Add(skew) }), storage); err != nil {
			fmt.Fprint(&out, "FAILED: ", err)
		}
		if left, err := os.ReadDir(work); err != nil || len(left) > 0 {
			w.fail("the working directory has %v: %v", left, err)
		}
		return nil
	})
	w.drain()
	writes := func(line string) bool {
		return strings.Contains(line, "verify: create") || strings.Contains(line, "verify: delete")
	}
	if slices.ContainsFunc(w.trace[begin:], writes) {
		w.fail("verify has written to the storage")
	}
	return out.String()
}

// changeNewest changes the last stored file in a folder of the lineage.
func (w *world) changeNewest(pattern string, change func(path string) error) {
	files, err := filepath.Glob(filepath.Join(w.dir, "*", pattern))
	w.must(err)
	w.must(change(files[len(files)-1]))
}

func TestVerify(t *testing.T) {
	const passes, stale = "the archive is complete up to", "FAILED: the archive is known to be complete only up to"
	stop := func(w *world, d time.Duration) { w.kill("archiver"); time.Sleep(d) }
	for name, tt := range map[string]struct {
		prepare func(*world)
		skew    time.Duration
		want    string
	}{
		"after writes":                 {prepare: func(w *world) { w.writeSegments(2) }, want: passes},
		"an idle cluster":              {prepare: func(w *world) { w.settle(20 * 60) }, want: passes},
		"an archiver that just exited": {prepare: func(w *world) { w.writeSegments(2); stop(w, 14*time.Minute) }, want: passes},
		"an archiver that is gone":     {prepare: func(w *world) { w.writeSegments(2); stop(w, 16*time.Minute) }, want: stale},
		"a restore test does not make an archive recent": {want: stale, prepare: func(w *world) {
			w.writeSegments(2)
			stop(w, time.Hour)
			w.startKeeper()
			w.drain()
		}},
		"a recent segment with old writes": {want: stale, prepare: func(w *world) {
			w.writeSegments(1)
			w.kill("archiver")
			w.write()
			w.skip(time.Hour)
			w.settle(3)
			w.kill("archiver")
			heads, _ := filepath.Glob(filepath.Join(w.dir, "*", "head")) // they would show that it has caught up
			for _, dir := range heads {
				w.must(os.RemoveAll(dir))
			}
		}},
		"a date in the future": {prepare: func(w *world) { w.writeSegments(1) }, skew: -time.Hour, want: "FAILED: the age of the archive is unknown"},
		"a copy without a date": {want: "FAILED: nothing shows up to when", prepare: func(w *world) {
			w.kill("archiver")
			w.changeNewest("full/*.json", os.Remove)
			heads, _ := filepath.Glob(filepath.Join(w.dir, "*", "head"))
			for _, dir := range heads {
				w.must(os.RemoveAll(dir))
			}
		}},
		"replication has lost the last segment": {want: "cannot be restored", prepare: func(w *world) {
			w.writeSegments(2)
			w.settle(70)
			w.kill("archiver")
			w.changeNewest("log/*", os.Remove)
		}},
		"a damaged segment": {want: "is damaged", prepare: func(w *world) {
			w.writeSegments(2)
			w.kill("archiver")
			w.changeNewest("log/*", func(path string) error { return os.Truncate(path, 250) })
		}},
		"another key": {prepare: func(w *world) { w.kill("archiver"); w.setKeys(w.newKey()) }, want: "FAILED: an encryption key is missing"},
		"an empty folder": {want: "FAILED", prepare: func(w *world) {
			w.kill("archiver")
			w.must(os.RemoveAll(w.dir))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 0, false, true, func(w *world) {
				tt.prepare(w)
				said := w.verify(tt.skew, w.keeper("").test)
				if !strings.Contains(said, tt.want) || strings.Contains(said, "FAILED") == (tt.want == passes) {
					w.fail("it says %q, want %q", said, tt.want)
				}
				restored := fmt.Sprintf("revision %d of lineage", w.etcd.revision())
				if (tt.want == passes || tt.want == stale) && !strings.Contains(said, restored) {
					w.fail("it says %q, want %q", said, restored)
				}
			})
		})
	}
}

func TestVerify_EtcdDoesNotStart(t *testing.T) {
	inWorld(t, 0, false, false, func(w *world) {
		said := w.verify(0, func(string) archive.RestoreTest {
			return func(context.Context, string, int64, int) (string, error) { return "", errors.New("etcd exited") }
		})
		if !strings.HasPrefix(said, "FAILED") || !strings.Contains(said, "3.6.0 or newer") || !strings.Contains(said, "etcd exited") {
			w.fail("it says %q", said)
		}
	})
}

func TestList_RestoreTests(t *testing.T) {
	inWorld(t, 0, false, true, func(w *world) {
		var want []contents.RestoreTest
		for range 2 {
			w.writeSegments(2)
			want = append(want, contents.RestoreTest{
				Time: time.Now().UTC().Truncate(time.Second), Revision: w.etcd.revision(), Etcd: "3.6.0",
				Keys: len(w.etcd.keysAt(w.etcd.revision())),
			})
			w.startKeeper()
			w.drain()
		}
		if l, _ := w.offered(); !slices.Equal(l.RestoreTests, want) {
			w.fail("the list has %+v, want %+v", l.RestoreTests, want)
		}
	})
}
