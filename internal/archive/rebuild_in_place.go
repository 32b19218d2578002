package archive

import (
	"errors"
	"fmt"
	"os"
	"slices"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

const (
	// wasteDivisor limits unused space in a reused database to a fifth, because that space is copied and stored too.
	wasteDivisor = 5
	// maxDeadRecords is the most records that are worth deleting individually.
	maxDeadRecords = 100_000
)

// amendBase builds the database by updating the full copy in place, and reports whether it did. That is faster if most
// of the copy is live. Otherwise a new file is smaller. It saves nothing if a hash must be checked, which reads every
// record.
func (f *folding) amendBase() (done bool, err error) {
	mostlyFromLog := f.logged > f.live
	tooMuchDead := f.dead > f.live/wasteDivisor || f.deadCount > maxDeadRecords
	if f.fresh || f.hasher != nil || mostlyFromLog || tooMuchDead {
		return false, nil
	}
	path := f.out.path
	half := path + ".half"
	defer func() { _ = os.Remove(half) }() // only a hard link
	whole := f.openBase(half)
	if whole == nil {
		return false, nil
	}
	defer func() { whole.discard() }()
	if err := errors.Join(f.removeDead(whole), f.out.close()); err != nil {
		return false, err
	}
	if err := whole.copyFrom(path); err != nil {
		return false, err
	}
	if err := removeAndRename(half, path); err != nil {
		return false, fmt.Errorf("write a database: %w", err)
	}
	whole.path = path
	f.out, whole = whole, f.out
	return true, nil
}

// removeAndRename replaces a file in two steps. ext4 immediately flushes a file that is renamed over another, which is
// not needed yet.
func removeAndRename(from, to string) error {
	if err := os.Remove(to); err != nil {
		return err
	}
	return os.Rename(from, to)
}

// openBase opens the full copy through a hard link, because the caller owns the original name. It returns nil if that
// fails, as on file systems without links, or if the file has too much free space.
func (f *folding) openBase(name string) *database {
	_ = os.Remove(name) // if this fails, so does Link
	if err := os.Link(f.base, name); err != nil {
		return nil
	}
	whole, err := openSnapshot(name)
	if err != nil {
		return nil
	}
	if whole.freeBytes() > whole.tx.Size()/wasteDivisor {
		whole.discard()
		return nil
	}
	return whole
}

// removeDead deletes the dead records and the alarms from the full copy.
func (f *folding) removeDead(whole *database) error {
	if err := whole.clearBucket(datadir.AlarmBucket); err != nil {
		return err
	}
	if f.path.Full.Folded { // the leases in use are added back later
		if err := whole.clearBucket(datadir.LeaseBucket); err != nil {
			return err
		}
	}
	if f.deadCount == 0 {
		return nil
	}
	var dead [][]byte
	cursor := whole.tx.Bucket([]byte(datadir.KeyBucket)).Cursor()
	for key, _ := cursor.First(); key != nil; key, _ = cursor.Next() {
		if datadir.RevisionOf(key) > f.path.Revision || !f.chosen.popChosen() {
			dead = append(dead, slices.Clone(key))
		}
	}
	for _, key := range dead {
		if err := whole.delete(datadir.KeyBucket, key); err != nil {
			return err
		}
	}
	return nil
}

// copyFrom copies all buckets of another database into this one.
func (d *database) copyFrom(path string) error {
	return datadir.View(path, func(tx *bolt.Tx) error {
		return tx.ForEach(func(name []byte, bucket *bolt.Bucket) error {
			if err := d.ensureBucket(string(name)); err != nil {
				return err
			}
			return bucket.ForEach(func(key, value []byte) error { return d.put(string(name), key, value) })
		})
	})
}
