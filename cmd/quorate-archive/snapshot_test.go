package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/cmd/quorate-archive/internal/driver"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

func TestSnapshot_OpensEachOlderObjectOnce(t *testing.T) {
	inWorld(t, 0, false, true, func(w *world) {
		w.kill("archiver")
		var older []string
		var begin int
		for range 5 {
			time.Sleep(time.Hour)
			w.write()
			older, begin = slices.Collect(maps.Keys(w.ledger.objects)), len(w.trace)
			w.start("snapshot", func(ctx context.Context, storage store.Store, work string) error {
				_, err := w.keeper(work).runSnapshot(ctx, storage, snapshotRequest{connect: w.etcd.connect, schedule: true})
				return err
			})
			for w.isRunning("snapshot") {
				w.settle(1)
			}
		}
		opened := map[string]int{}
		for _, line := range w.trace[begin:] {
			if _, name, is := strings.Cut(line, "snapshot: open "); is {
				opened[name]++
			}
		}
		previous := fmt.Sprintf("/log/%016d-", w.etcd.revision()-1)
		for name, count := range opened {
			if strings.Contains(name, previous) {
				count-- // it is also compared with the new copy, to detect a rollback
			}
			if count > 1 && (slices.Contains(older, name) || strings.HasSuffix(name, ".json")) {
				w.fail("%s is opened %d times", name, count)
			}
		}
		if copies := slices.DeleteFunc(older, func(name string) bool { return !strings.Contains(name, "/full/") || opened[name] == 0 }); len(copies) != 5 {
			w.fail("the keys of %d older copies are checked, want 5", len(copies))
		}
	})
}

// failingCopies cannot open the full copies of one lineage.
type failingCopies struct {
	store.Store
	lineage string
}

func (f failingCopies) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	if strings.HasPrefix(name, f.lineage) && strings.HasSuffix(name, ".db.zst") {
		return nil, os.ErrDeadlineExceeded
	}
	return f.Store.Open(ctx, name)
}

func TestSnapshot_ReportedIfExposureIsUnknown(t *testing.T) {
	inWorld(t, 0, false, true, func(w *world) {
		own, earlier := w.report().Lineage, archive.NewLineage(2, "", 0, time.Now().Add(-48*time.Hour)).ID
		w.kill("archiver")
		w.must(os.CopyFS(filepath.Join(w.dir, earlier, "full"), os.DirFS(filepath.Join(w.dir, own, "full"))))
		directory, err := store.NewDirectory(w.dir)
		w.must(err)
		storage, err := driver.Encrypt(failingCopies{directory, earlier}, w.secret)
		w.must(err)
		request := snapshotRequest{connect: w.etcd.connect, schedule: true, point: archive.NamedBackup{Name: "b", ID: "1"}}
		made, err := w.keeper(t.TempDir()).runSnapshot(w.t.Context(), storage, request)
		if !errors.Is(err, os.ErrDeadlineExceeded) || made == nil || made.Problem == "" || made.Exposed != (report.Exposed{Unknown: true}) {
			w.fail("the report is %+v, and the error is %v", made, err)
		}
	})
}
