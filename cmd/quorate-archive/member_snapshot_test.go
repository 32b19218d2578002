package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/cmd/quorate-archive/internal/driver"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
	"github.com/quorate/quorate/internal/etcd/datadir/checksum"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// bucketWithSnapshot has demo.db, which is from etcd 3.7.
func bucketWithSnapshot(t *testing.T) place {
	t.Helper()
	s := storetest.NewS3(t, storetest.Habits{})
	s.Put("demo.db", gzipped(t, snapshotWithUsers(t)))
	return place{driver.Place{
		Destination: v1alpha1.ArchiveDestination{S3: new(s.Destination())}, Credentials: storetest.S3Secret(t, "test"),
	}}
}

func TestFillFromSnapshot_UnpacksOnTheVolumeUpToTheLargestQuota(t *testing.T) {
	t.Parallel()
	at, near := bucketWithSnapshot(t), t.TempDir()
	data, err := (&fillOptions{maxQuota: 1 << 60}).fillFromSnapshot(t.Context(), at, "demo.db", near, t.TempDir(), 1)
	if err != nil || filepath.Dir(data.Database) != near {
		t.Errorf("the database is %s, %v, want it on the member's volume", data.Database, err)
	}
	_, err = (&fillOptions{maxQuota: 4096}).fillFromSnapshot(t.Context(), at, "demo.db", near, t.TempDir(), 1)
	if !salvage.Refused(err) || !strings.Contains(err.Error(), "4.0 KiB, the largest quota") {
		t.Errorf("the error is %v, want a refusal that names the quota", err)
	}
}

func TestFillFromSnapshot_VolumeWithoutRoom(t *testing.T) {
	t.Parallel()
	at, full, work := bucketWithSnapshot(t), t.TempDir(), t.TempDir()
	if err := os.Symlink("/dev/full", filepath.Join(full, "new.db")); err != nil {
		t.Fatal(err)
	}
	data, err := new(fillOptions).fillFromSnapshot(t.Context(), at, "demo.db", full, work, 1<<30)
	if err != nil || filepath.Dir(data.Database) != work {
		t.Errorf("the database is %s, %v, want it in the working directory", data.Database, err)
	}
}

func TestBoundedTarget_StopsBeforeTheDiskIsFull(t *testing.T) {
	t.Parallel()
	for _, quota := range []int64{0, 1 << 60} {
		limit, err := boundedTarget(filepath.Join(t.TempDir(), "db"), quota).Limit()
		if limit <= 0 || limit >= 1<<60 || !errors.Is(err, syscall.ENOSPC) || salvage.Refused(err) {
			t.Errorf("with the quota %d, it stops at %d with the error %v, want ENOSPC and a retry", quota, limit, err)
		}
	}
}

func TestFill_ReportsAnUnexpectedMinor(t *testing.T) {
	t.Parallel()
	at, storage := bucketWithSnapshot(t), archiveOfRelease(t, "3.7.5")
	for name, tt := range map[string]struct {
		fillOptions
		reports bool
	}{
		"the release is chosen": {fillOptions{}, false},
		"the guess is right":    {fillOptions{expectedMinor: "3.7"}, false},
		"the guess is too old":  {fillOptions{expectedMinor: "3.6"}, true},
		"the guess is too new":  {fillOptions{expectedMinor: "3.8"}, true},
		"the Pod only reads it": {fillOptions{readMinor: true}, true},
	} {
		_, ofFile := tt.fillFromSnapshot(t.Context(), at, "demo.db", t.TempDir(), t.TempDir(), 1<<30)
		_, ofArchive := tt.fillFrom(t.Context(), storage, t.TempDir(), t.TempDir(), 1<<30)
		for source, err := range map[string]error{"file": ofFile, "archive": ofArchive} {
			if (tt.reports && !errors.Is(err, backupMinor("3.7"))) || (!tt.reports && err != nil) {
				t.Errorf("%s: the %s gives the error %v", name, source, err)
			}
		}
	}
}

// archiveOfRelease has one full copy.
func archiveOfRelease(t *testing.T, release string) store.Store {
	t.Helper()
	const lineage = "20260101-120000-ab12cd34"
	storage, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	path, snapshot := filepath.Join(t.TempDir(), "db"), snapshotWithUsers(t)
	sum := checksum.New()
	_, _ = sum.Write(snapshot) // it never fails
	full := archive.Full{Revision: 1, Etcd: release, Taken: time.Now()}
	full.Sum, err = sum.Verify()
	if err := errors.Join(err, os.WriteFile(path, snapshot, 0o600),
		archive.WriteLineage(t.Context(), storage, archive.Lineage{ID: lineage, Created: time.Now(), Cluster: 1}),
		archive.PushFull(t.Context(), store.Within(storage, lineage), full, path),
	); err != nil {
		t.Fatal(err)
	}
	return storage
}
