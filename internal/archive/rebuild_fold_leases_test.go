package archive

import (
	"errors"
	"path/filepath"
	"testing"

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
