package main

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// crowded is a store that refuses all writes until a full copy has been deleted.
type crowded struct {
	store.Store
	refusal error
	deleted int
}

func (c *crowded) Create(ctx context.Context, name string, content io.Reader) error {
	if c.deleted == 0 {
		return &store.Failure{Err: c.refusal}
	}
	return c.Store.Create(ctx, name, content)
}

func (c *crowded) Delete(ctx context.Context, name string) error {
	if archive.IsFullCopy(name) {
		c.deleted++
	}
	return c.Store.Delete(ctx, name)
}

// runJob runs a program to its end, and returns its error.
func (w *world) runJob(program func(context.Context, *keeper, store.Store) error) (err error) {
	w.start("job", func(ctx context.Context, storage store.Store, work string) error {
		err = program(ctx, w.keeper(work), storage)
		return nil
	})
	for w.isRunning("job") {
		w.settle(1)
	}
	return err
}

// snapshotJob is the Job of a scheduled snapshot, or with a name that of an EtcdBackup.
func (w *world) snapshotJob(name string) func(context.Context, *keeper, store.Store) error {
	return func(ctx context.Context, k *keeper, storage store.Store) error {
		request := snapshotRequest{connect: w.etcd.connect, schedule: true, point: archive.NamedBackup{Name: name, ID: name}}
		_, err := k.runSnapshot(ctx, storage, request)
		return err
	}
}

func restoreTestJob(ctx context.Context, k *keeper, storage store.Store) error {
	_, err := k.keepAndCheck(ctx, storage)
	return err
}

func TestKeeper_FullVolume(t *testing.T) {
	for name, tt := range map[string]struct {
		job     string
		window  time.Duration
		refusal error
		frees   bool
	}{
		"a restore test frees what has expired": {"keep", time.Hour, syscall.ENOSPC, true},
		"so does a scheduled snapshot":          {"schedule", time.Hour, syscall.ENOSPC, true},
		"also under a disk quota":               {"schedule", time.Hour, syscall.EDQUOT, true},
		"a restore test keeps the window":       {"keep", 24 * time.Hour, syscall.ENOSPC, false},
		"a scheduled snapshot keeps the window": {"schedule", 24 * time.Hour, syscall.ENOSPC, false},
		"an EtcdBackup expires nothing":         {"named", time.Hour, syscall.ENOSPC, false},
		"another failure expires nothing":       {"keep", time.Hour, syscall.EIO, false},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 0, false, false, func(w *world) {
				w.kill("archiver")
				for range 3 {
					w.must(w.runJob(w.snapshotJob("")))
					time.Sleep(2 * time.Hour)
					w.write()
				}
				job := map[string]func(context.Context, *keeper, store.Store) error{
					"keep": restoreTestJob, "schedule": w.snapshotJob(""), "named": w.snapshotJob("before"),
				}[tt.job]
				w.window = tt.window
				full := &crowded{refusal: tt.refusal}
				err := w.runJob(func(ctx context.Context, k *keeper, storage store.Store) error {
					full.Store = storage
					return job(ctx, k, full)
				})
				if (full.deleted > 0) != tt.frees || (tt.frees && err != nil) || (!tt.frees && !errors.Is(err, tt.refusal)) {
					w.fail("%d copies were deleted, and the Job ends with %v", full.deleted, err)
				}
			})
		})
	}
}

func TestKeeper_RemovesOnlyOldLeftovers(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for name, age := range map[string]time.Duration{
		"a/full/.unfinished-1": 25 * time.Hour, "b/log/.unfinished-2": 25 * time.Hour,
		"a/full/.unfinished-3": 23 * time.Hour, "a/full/object": 1000 * time.Hour,
	} {
		path, at := filepath.Join(dir, name), time.Now().Add(-age)
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, nil, 0o600), os.Chtimes(path, at, at))
		if err != nil {
			t.Fatal(err)
		}
	}
	k := keeper{volume: volume(dir), log: t.Output()}
	err := k.withRoom(t.Context(), nil, func() error {
		left, err := filepath.Glob(filepath.Join(dir, "*/*/*"))
		if want := []string{dir + "/a/full/.unfinished-3", dir + "/a/full/object"}; !slices.Equal(left, want) {
			t.Errorf("the step finds %v, want %v", left, want)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func TestVolume_Measure(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	folder, err := store.NewDirectory(dir)
	copyOf := func(lineage string, revision int64) string {
		return lineage + "/" + archive.Full{Revision: revision, Sum: "ab"}.Name()
	}
	for name, size := range map[string]int{copyOf("a", 9): 500, copyOf("a", 10): 30, "a/log/1": 7, copyOf("b", 11): 1000} {
		err = errors.Join(err, folder.Create(t.Context(), name, strings.NewReader(strings.Repeat("x", size))))
	}
	if err != nil {
		t.Fatal(err)
	}
	surveyed := func(v volume) *report.Space {
		r := &reporter{survey: func(context.Context) (report.Report, bool, error) {
			return report.Report{Lineage: "a"}, false, nil
		}}
		v.addSpaceTo(r, folder)
		found, _, err := r.survey(t.Context())
		if err != nil {
			t.Errorf("with the directory %q, the survey fails: %v", v, err)
		}
		return found.Space
	}
	if s := surveyed(volume(dir)); s == nil || s.Copy != 30 || s.Used != 1537 || s.Free == 0 {
		t.Errorf("the space is %+v", s)
	}
	for _, v := range []volume{"", volume(dir + "/deleted")} {
		if s := surveyed(v); s != nil {
			t.Errorf("with the directory %q, the space is %+v, want none", v, s)
		}
	}
}
