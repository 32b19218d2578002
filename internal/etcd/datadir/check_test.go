package datadir_test

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fragmented returns a database with many free pages and, like etcd's, no list of them, and the root of its bucket.
func fragmented(t *testing.T) (path string, root int) {
	path = filepath.Join(t.TempDir(), "db")
	db, err := bolt.Open(path, 0o600, &bolt.Options{NoFreelistSync: true, NoSync: true})
	must(t, err)
	for _, size := range []int{3000, 10} {
		must(t, db.Update(func(tx *bolt.Tx) error {
			bucket, err := tx.CreateBucketIfNotExists([]byte("key"))
			for i := uint64(0); i < 2000 && err == nil; i++ {
				err = bucket.Put([]byte(at(i, false)), make([]byte, size))
			}
			return err
		}))
	}
	must(t, db.View(func(tx *bolt.Tx) error { root = int(tx.Bucket([]byte("key")).Root()); return nil }))
	must(t, db.Close())
	return path, root
}

func TestWriteFreelist_PassesBoltsOwnCheck(t *testing.T) {
	path, _ := fragmented(t)
	for range 2 {
		must(t, datadir.WriteFreelist(path))
		must(t, datadir.View(path, func(tx *bolt.Tx) error {
			for err := range tx.Check() {
				t.Error(err)
			}
			if free := tx.DB().Stats().FreePageN; free < 1000 {
				t.Errorf("%d pages are free, want a list of several pages", free)
			}
			return nil
		}))
		must(t, datadir.Change(path, func(tx *bolt.Tx) error { return tx.Bucket([]byte("key")).Put([]byte("k"), nil) }))
	}
}

func TestCheckDatabase_EndsOnCycle(t *testing.T) {
	path, root := fragmented(t)
	file, err := os.ReadFile(path)
	must(t, err)
	const firstChild = 24
	binary.NativeEndian.PutUint64(file[root*os.Getpagesize()+firstChild:], uint64(root))
	must(t, os.WriteFile(path, file, 0o600))
	if err := datadir.CheckDatabase(path); !errors.Is(err, datadir.ErrDamaged) {
		t.Errorf("the error is %v, want damage", err)
	}
}

func TestSource_DanglingLinkIsNotEmpty(t *testing.T) {
	s := datadir.Source{Dir: filepath.Join(t.TempDir(), "data"), Copy: filepath.Join(t.TempDir(), "db")}
	must(t, os.Symlink("unmounted", s.Dir))
	if err := s.Open(); err == nil || errors.Is(err, datadir.ErrDamaged) || s.Report.Empty {
		t.Errorf("the report is %+v, %v, want a read error", s.Report, err)
	}
}

func TestKeyTable_HeapDoesNotGrow(t *testing.T) {
	table := datadir.NewKeyTable(t.TempDir())
	defer table.Close()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	key := make([]byte, 4)
	for _, isNew := range []bool{true, false} {
		for i := range uint32(500_000) {
			if binary.BigEndian.PutUint32(key, i); table.Add(key) != isNew {
				t.Fatalf("key %d is new: %t", i, !isNew)
			}
		}
	}
	if runtime.ReadMemStats(&after); after.TotalAlloc-before.TotalAlloc > 5<<20 {
		t.Errorf("it allocated %d bytes", after.TotalAlloc-before.TotalAlloc)
	}
}

func TestFingerprint_SmallAndComparable(t *testing.T) {
	hashes := func(newest int64) map[int64]uint32 {
		f := datadir.NewFingerprinter(t.TempDir(), 0, newest, []int64{1e11, 2e11, 3e11, 4e11, 5e11, 6e11, 7e11, 8e11, 9e11})
		defer f.Close()
		return f.Result().Hashes
	}
	const older = 1<<40 - 7
	for distance := int64(1); distance < 1e7; distance *= 3 {
		t.Run(fmt.Sprint(distance), func(t *testing.T) {
			a, b, shared := hashes(older), hashes(older+distance), int64(0)
			for revision := range b {
				b[revision] = math.MaxUint32
				if _, both := a[revision]; both {
					shared = max(shared, revision)
				}
			}
			if text, err := json.Marshal(b); err != nil || len(text) > 2048 || older-shared > 2*distance {
				t.Errorf("the hashes take %d bytes (%v), and the last shared one is %d revisions back", len(text), err, older-shared)
			}
		})
	}
}
