//go:build integration

package archive

import (
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/test/etcdtest"
)

// Each restore and recovery raises the revision, and etcdutl does that with a record that has no key.
func TestRestore_OfRestoredCluster(t *testing.T) {
	t.Parallel()
	const minor = "3.6"
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	server := etcdtest.Start(t, minor, filepath.Join(t.TempDir(), "data"))
	for restores := range 3 {
		storage, err := store.NewDirectory(t.TempDir())
		must(err)
		puts(t, server.Client(), 10)
		taken(t, server.Client(), minor, storage, true)
		point, err := Find(t.Context(), storage, Target{})
		must(err)
		database := filepath.Join(t.TempDir(), "new.db")
		built, err := BuildDatabase(t.Context(), storage, point, t.TempDir(), database)
		must(err)
		if has, err := datadir.Digest(database); has != built.Digest || built.Keys != has.Keys {
			t.Fatalf("after %d restores the database has %+v (%v), and the next restore expects %+v", restores, has, err, built)
		}
		server = etcdtest.Restore(t, minor, database, "--skip-hash-check", "--bump-revision=1000", "--mark-compacted")
	}
}
