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
	// wasteful is the part of a database that may be without use: it would be copied and stored for nothing.
	wasteful = 5
	// fewDead is how many records are deleted one by one.
	fewDead = 100_000
)

// amend makes the new database of the full copy itself, with what the log gave. That is less work where most of the
// copy lives; where it does not, a new file is smaller. Where members gave a hash, all has to be read anyway.
func (f *folding) amend() (done bool, err error) {
	if f.fresh || f.hasher != nil || f.logged > f.live || f.dead > f.live/wasteful || f.deadCount > fewDead {
		return false, nil
	}
	path := f.out.path
	half := path + ".half"
	defer func() { _ = os.Remove(half) }() // the same file has another name
	whole := f.openBase(half)
	if whole == nil {
		return false, nil
	}
	defer func() { whole.discard() }()
	if err := errors.Join(f.removeDead(whole), f.out.close()); err != nil {
		return false, err
	}
	if err := whole.add(path); err != nil {
		return false, err
	}
	// ext4 immediately flushes a file that replaces another, which is not needed yet.
	if err := errors.Join(os.Remove(path), os.Rename(half, path)); err != nil {
		return false, fmt.Errorf("write a database: %w", err)
	}
	whole.path = path
	f.out, whole = whole, f.out
	return true, nil
}

// openBase opens the full copy under a second name, since the first stays with the caller. It is nil where that cannot
// be, as on file systems without links, or where too much of the file is free.
func (f *folding) openBase(name string) *database {
	_ = os.Remove(name) // if it is there still, the next step fails
	if err := os.Link(f.base, name); err != nil {
		return nil
	}
	whole, err := openSnapshot(name)
	if err != nil {
		return nil
	}
	if whole.free() > whole.tx.Size()/wasteful {
		whole.discard()
		return nil
	}
	return whole
}

// removeDead leaves of the full copy only what lives, and no alarms.
func (f *folding) removeDead(whole *database) error {
	if err := whole.clear(datadir.AlarmBucket); err != nil {
		return err
	}
	if f.path.Full.Folded { // those in use are added
		if err := whole.clear(datadir.LeaseBucket); err != nil {
			return err
		}
	}
	if f.deadCount == 0 {
		return nil
	}
	var dead [][]byte
	cursor := whole.tx.Bucket([]byte(datadir.KeyBucket)).Cursor()
	for key, _ := cursor.First(); key != nil; key, _ = cursor.Next() {
		if datadir.RevisionOf(key) > f.path.Revision || !f.chosen.next() {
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

// add takes over what another database has.
func (d *database) add(path string) error {
	return datadir.View(path, func(tx *bolt.Tx) error {
		return tx.ForEach(func(name []byte, bucket *bolt.Bucket) error {
			if err := d.bucket(string(name)); err != nil {
				return err
			}
			return bucket.ForEach(func(key, value []byte) error { return d.put(string(name), key, value) })
		})
	})
}
