package archiver

import (
	"path/filepath"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

func TestStoreLastRevision_FailedWriteSealsNothing(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "copy.db")
	err := datadir.Change(path, func(tx *bolt.Tx) error {
		_, err := tx.CreateBucket([]byte(datadir.KeyBucket))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	queue, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	a := &Archiver{leases: newLeases(nil), outbox: &outbox{local: queue}}
	a.lineage.ID = "lineage"
	if err := a.writeRevision(t.Context(), archive.Revision{Number: 2}); err != nil {
		t.Fatal(err)
	}

	err = a.storeLastRevision(t.Context(), path, archive.Full{Revision: 7})
	if err == nil || !strings.Contains(err.Error(), "does not follow") {
		t.Fatalf("the error is %v, want the segment to refuse the revision", err)
	}
	if queued, err := queue.List(t.Context(), "", nil); err != nil || len(queued) > 0 {
		t.Errorf("the outbox has %v (%v), want no segment without the revision", queued, err)
	}
}
