package main

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// retire puts the key with an index into identity.retired. It stays in identity too.
func (w *world) retire(key int) {
	w.must(os.WriteFile(w.secret+".retired", fmt.Appendln(nil, w.identities[key]), 0o600))
}

func (w *world) addEncryption() {
	w.kill("archiver")
	w.secret = filepath.Join(w.t.TempDir(), "identity")
	w.setKeys(w.newKey())
}

// readableWith returns the stored data that is plain, or that one of the keys opens. It does not use the archive's code.
func (w *world) readableWith(keys ...age.Identity) (names []string) {
	w.must(fs.WalkDir(os.DirFS(w.dir), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".zst") {
			return err
		}
		content, err := os.ReadFile(filepath.Join(w.dir, name))
		_, refused := age.Decrypt(bytes.NewReader(content), keys...)
		if refused == nil || !bytes.HasPrefix(content, []byte("age-encryption.org/")) {
			names = append(names, name)
		}
		return err
	}))
	return names
}

// exposed returns the archiver's report after it has had the time to act on it.
func (w *world) exposed() report.Exposed {
	w.report()
	w.settle(20)
	return w.report().Exposed
}

// testRestoreAfter runs a restore test after some time, and restarts the archiver, which then lists the storage.
func (w *world) testRestoreAfter(d time.Duration) {
	w.kill("archiver")
	time.Sleep(d)
	w.startKeeper()
	w.settle(1)
	w.startArchiver()
	w.settle(2)
}

func (w *world) archiveNewUsers() {
	w.etcd.users.Add(1)
	w.settle(20)
}

// expectExpiry follows the report until retention has deleted all that the keys open, and nothing of it earlier.
func (w *world) expectExpiry(keys ...age.Identity) {
	w.window = 3 * time.Hour
	before := w.readableWith(keys...)
	if e := w.exposed(); len(before) == 0 || e != (report.Exposed{Expiring: true}) {
		w.fail("before a restore test, %v are exposed, and the report has %+v", before, e)
	}
	if now := w.readableWith(keys...); !slices.Equal(now, before) {
		w.fail("the exposed objects have changed from %v to %v", before, now)
	}
	w.mustRestoreNewest()
	tested := time.Now()
	for _, pause := range []time.Duration{0, 2 * time.Hour} {
		w.testRestoreAfter(pause)
		if e := w.exposed(); !e.Expiring || e.Replaced.Sub(tested).Abs() > time.Second || len(w.readableWith(keys...)) == 0 {
			w.fail("%s after the test of %s, the report has %+v, and %v are left", pause, tested, e, w.readableWith(keys...))
		}
	}
	w.testRestoreAfter(time.Hour)
	if e, left := w.exposed(), w.readableWith(keys...); e != (report.Exposed{}) || len(left) > 0 {
		w.fail("after the window, %v are exposed, and the report has %+v", left, e)
	}
	w.mustRestoreNewest()
}

func TestKeys_LifeCycle(t *testing.T) {
	for name, use := range map[string]func(*world){
		"an idle cluster":   func(*world) {},
		"after writes":      func(w *world) { w.writeSegments(3) },
		"after new users":   func(w *world) { w.archiveNewUsers(); w.archiveNewUsers() },
		"users, and writes": func(w *world) { w.archiveNewUsers(); w.writeSegments(2) },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 0, false, false, func(w *world) {
				use(w)
				w.addEncryption()
				w.startArchiver()
				w.settle(1)
				w.expectExpiry()
				for key := range 2 {
					use(w)
					old := w.etcd.revision()
					w.setKeys(1<<key | w.newKey())
					w.retire(key)
					w.mustRestore(archive.Target{Revision: old}, promise{revision: old})
					w.expectExpiry(w.identities[key])
				}
			})
		})
	}
}

func TestKeys_OnlyUsersAreExposed(t *testing.T) {
	for name, replaced := range map[string]bool{"the newest users": false, "earlier users": true} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 0, false, true, func(w *world) {
				w.setKeys(1 | w.newKey())
				w.archiveNewUsers()
				if replaced {
					w.setKeys(1)
					w.archiveNewUsers()
					w.setKeys(0b11)
				}
				w.retire(1)
				if exposed := w.readableWith(w.identities[1]); len(exposed) != 1 || !strings.Contains(exposed[0], "/users/") {
					w.fail("the test has exposed %v, want only users", exposed)
				}
				w.expectExpiry(w.identities[1])
			})
		})
	}
}

func TestKeys_ExposedDataThatNeverExpires(t *testing.T) {
	inWorld(t, 0, false, false, func(w *world) {
		w.window = time.Hour
		w.startBackup()
		w.settle(5)
		own := w.report().Lineage
		earlier := archive.NewLineage(2, "", 0, time.Now().Add(-48*time.Hour)).ID
		w.must(os.CopyFS(filepath.Join(w.dir, earlier, "full"), os.DirFS(filepath.Join(w.dir, own, "full"))))
		w.addEncryption()
		w.startArchiver()
		w.settle(1)
		w.exposed()
		w.testRestoreAfter(0)
		w.testRestoreAfter(2 * time.Hour)
		want := report.Exposed{Backups: report.Group{First: "backup-0", Count: 1}, Lineages: report.Group{First: earlier, Count: 1}}
		if e := w.exposed(); e != want {
			w.fail("the report has %+v, want %+v. Exposed are %v", e, want, w.readableWith())
		}
	})
}

// A restore prefers a copy that has lost its description to its replacement.
func TestKeys_ExposedCopyWithoutDescription(t *testing.T) {
	inWorld(t, 0, false, false, func(w *world) {
		plain := w.readableWith()[0]
		w.addEncryption()
		w.startArchiver()
		w.settle(1)
		w.exposed()
		w.must(os.Remove(filepath.Join(w.dir, strings.TrimSuffix(plain, ".db.zst")+".json")))
		w.skip(time.Minute)
		w.settle(1)
		if e := w.exposed(); e.Newest || !e.Expiring {
			w.fail("the report has %+v, want an exposed object that no further copy can replace", e)
		}
	})
}

func TestSnapshot_ReplacesExposedCopyOfIdleCluster(t *testing.T) {
	inWorld(t, 0, false, false, func(w *world) {
		w.window = 3 * time.Hour
		snapshotAfter := func(d time.Duration) (e report.Exposed) {
			time.Sleep(d)
			w.start("snapshot", func(ctx context.Context, storage store.Store, work string) error {
				made, err := w.keeper(work).runSnapshot(ctx, storage, snapshotRequest{connect: w.etcd.connect, schedule: true})
				if err == nil {
					e = made.Exposed
				}
				return err
			})
			for w.isRunning("snapshot") {
				w.settle(1)
			}
			return e
		}
		expectExpiry := func(keys ...age.Identity) {
			for _, pause := range []time.Duration{time.Minute, 2 * time.Hour} {
				if e := snapshotAfter(pause); !e.Expiring || e.Newest || e.Replaced.IsZero() || len(w.readableWith(keys...)) == 0 {
					w.fail("inside the window, the report has %+v, and %v are exposed", e, w.readableWith(keys...))
				}
			}
			if e := snapshotAfter(2 * time.Hour); e != (report.Exposed{}) || len(w.readableWith(keys...)) > 0 {
				w.fail("after the window, the report has %+v, and %v are exposed", e, w.readableWith(keys...))
			}
			w.mustRestoreNewest()
		}
		w.addEncryption()
		expectExpiry()
		w.setKeys(1 | w.newKey())
		w.retire(0)
		expectExpiry(w.identities[0])
	})
}
