package archive

import (
	"context"
	"errors"
	"io"
	"maps"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

func TestWriteLeases_LateTTLReplacesOnlyPlaceholder(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	create := func(path string) *database {
		d, err := newDatabase(path)
		must(err)
		t.Cleanup(d.discard)
		must(d.ensureBucket(datadir.LeaseBucket))
		return d
	}
	key := func(id byte) []byte { return []byte{0, 0, 0, 0, 0, 0, 0, id} }
	from, to := filepath.Join(t.TempDir(), "base"), filepath.Join(t.TempDir(), "out")
	base := create(from)
	must(base.put(datadir.LeaseBucket, key(1), leaseRecord(1, fallbackTTL)))
	must(base.put(datadir.LeaseBucket, key(2), leaseRecord(2, 90)))
	must(base.finishSnapshot())
	f := &folding{base: from, out: create(to), leases: map[int64]int64{1: 3600, 2: 3600}}
	f.chosen.leases = map[int64]bool{1: true, 2: true, 3: true}
	must(f.writeLeases(t.Context()))
	must(f.out.finishSnapshot())

	must(datadir.View(to, func(tx *bolt.Tx) error {
		for id, want := range map[byte]uint64{1: 3600, 2: 90, 3: fallbackTTL} {
			if _, got := findField(tx.Bucket([]byte(datadir.LeaseBucket)).Get(key(id)), leaseTTLField); got != want {
				t.Errorf("lease %d has a TTL of %d s, want %d s", id, got, want)
			}
		}
		return nil
	}))
}

// In any other order, each commit would write a page for nearly every lease.
func TestWriteLeases_InOrder(t *testing.T) {
	t.Parallel()
	base := emptyDatabase(t)
	if err := errors.Join(base.ensureBucket(datadir.LeaseBucket), base.finishSnapshot()); err != nil {
		t.Fatal(err)
	}
	f := &folding{base: base.path, out: emptyDatabase(t), chosen: selection{leases: map[int64]bool{}}}
	for id := range int64(10 * maxMoved) {
		f.chosen.leases[id+1] = true
	}
	before := f.out.tx.ID()
	if err := f.writeLeases(t.Context()); err != nil || f.out.tx.ID() != before {
		t.Errorf("it took %d commits (%v), want none", f.out.tx.ID()-before, err)
	}
}

// distantStore takes a second to open an object.
type distantStore struct{ memoryStore }

func (s distantStore) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	time.Sleep(time.Second)
	return s.memoryStore.Open(ctx, name)
}

func TestReadLateTTLs_ParallelAndBounded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const target, lastRead, last = 1500, 2500, 4000
		storage := memoryStore{}
		for n := int64(1); n <= last; n++ { // each has the TTL of one lease, whose ID is the revision
			if err := WriteLateTTLs(t.Context(), storage, n, map[int64]int64{n: 3600}); err != nil {
				t.Fatal(err)
			}
		}
		idx, err := ReadIndex(t.Context(), storage)
		idx.Fulls, idx.Segments = []Full{{Revision: 1, Size: 1}}, []Segment{{First: 2, Last: last}}
		path, unavailable := idx.PathTo(target)
		if err = errors.Join(err, unavailable); err != nil {
			t.Fatal(err)
		}
		f, began := &folding{storage: CacheDescriptions(distantStore{storage}), path: path, leases: map[int64]int64{}}, time.Now()
		err = f.readLateTTLs(t.Context(), map[int64]int64{1: 0, target: 0, lastRead: 0, lastRead + 1: 0})
		want := map[int64]int64{1: 3600, target: 3600, lastRead: 3600}
		if took := time.Since(began); err != nil || !maps.Equal(f.leases, want) || took > 3*time.Minute {
			t.Errorf("it found %v in %s (%v), want %v", f.leases, took, err, want)
		}
	})
}
