package archive

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

const (
	// batchBytes is how much is written in one transaction of the database.
	batchBytes = 8 << 20
	// maxMoved is the most uncommitted entries that another may go in front of. bbolt splits a node only at a commit, so
	// each such insertion moves all of them (node.go, put).
	maxMoved = 1024
)

// database is a database that is being written, in key order where possible.
type database struct {
	path string
	file *bolt.DB
	tx   *bolt.Tx
	// pending is the bytes in the transaction, and entries its puts.
	pending, entries int
	lastBucket       string
	lastKey          []byte
}

func newDatabase(path string) (*database, error) {
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("write a database: %w", err)
	}
	return openDatabase(path)
}

func openDatabase(path string) (*database, error) {
	file, err := bolt.Open(path, 0o600, &bolt.Options{
		NoSync: true, NoGrowSync: true, FreelistType: bolt.FreelistMapType, MmapFlags: datadir.ReadAhead,
	})
	if err != nil {
		return nil, fmt.Errorf("write a database: %w", err)
	}
	d := &database{path: path, file: file}
	return d, d.beginTx()
}

// openSnapshot opens a snapshot as a database, without its checksum, which would no longer match. bbolt panics on
// damaged pages.
func openSnapshot(path string) (d *database, err error) {
	defer func() {
		if problem := recover(); problem != nil {
			err = fmt.Errorf("write a database: %v", problem)
		}
	}()
	if err := datadir.RemoveSum(path); err != nil {
		return nil, err
	}
	if err := datadir.WriteFreelist(path); err != nil {
		return nil, err
	}
	return openDatabase(path)
}

func (d *database) beginTx() (err error) {
	if d.tx, err = d.file.Begin(true); err != nil {
		return fmt.Errorf("write a database: %w", err)
	}
	d.pending, d.entries = 0, 0
	return nil
}

func (d *database) ensureBucket(name string) error {
	if _, err := d.tx.CreateBucketIfNotExists([]byte(name)); err != nil {
		return fmt.Errorf("write a database: %w", err)
	}
	return nil
}

func (d *database) put(bucket string, key, value []byte) error {
	if err := d.commitIfUnordered(bucket, key); err != nil {
		return err
	}
	d.entries++
	b := d.tx.Bucket([]byte(bucket))
	if b == nil {
		var err error
		if b, err = d.tx.CreateBucket([]byte(bucket)); err != nil {
			return fmt.Errorf("write a database: %w", err)
		}
	}
	b.FillPercent = 0.9 // keys are mostly appended, so pages rarely split
	// The value is used until this transaction finishes, which can be after the transaction that it was read from.
	if err := b.Put(key, slices.Clone(value)); err != nil {
		return fmt.Errorf("write a database: %w", err)
	}
	return d.commitIfLarge(len(key) + len(value))
}

func (d *database) delete(bucket string, key []byte) error {
	if err := d.tx.Bucket([]byte(bucket)).Delete(key); err != nil {
		return fmt.Errorf("write a database: %w", err)
	}
	return d.commitIfLarge(d.file.Info().PageSize) // a deletion rewrites the whole page
}

// clearBucket empties a bucket, or creates it.
func (d *database) clearBucket(bucket string) error {
	if err := d.tx.DeleteBucket([]byte(bucket)); err != nil && !errors.Is(err, berrors.ErrBucketNotFound) {
		return fmt.Errorf("write a database: %w", err)
	}
	return d.ensureBucket(bucket)
}

// freeBytes returns the number of unused bytes.
func (d *database) freeBytes() int64 {
	return int64(d.file.Stats().FreePageN) * int64(d.file.Info().PageSize)
}

// commitIfLarge commits the transaction when it has grown large.
func (d *database) commitIfLarge(size int) error {
	d.pending += size
	if d.pending < batchBytes {
		return nil
	}
	return d.commit()
}

// commitIfUnordered commits before a key that may go in front of many others. Keys in order keep their large
// transactions, because each commit writes the whole list of free pages.
func (d *database) commitIfUnordered(bucket string, key []byte) error {
	ordered := bucket == d.lastBucket && bytes.Compare(key, d.lastKey) > 0
	d.lastBucket, d.lastKey = bucket, append(d.lastKey[:0], key...)
	if ordered || d.entries <= maxMoved {
		return nil
	}
	return d.commit()
}

func (d *database) commit() error {
	if err := d.tx.Commit(); err != nil {
		return fmt.Errorf("write a database: %w", err)
	}
	return d.beginTx()
}

// finishSnapshot turns the database into a snapshot by appending the checksum, which every reader verifies. It is
// therefore not synced: the next step writes another file.
func (d *database) finishSnapshot() error {
	if err := d.close(); err != nil {
		return err
	}
	return appendSum(d.path)
}

func (d *database) close() error {
	err := errors.Join(d.tx.Commit(), d.file.Close())
	d.file = nil
	if err != nil {
		return fmt.Errorf("write a database: %w", err)
	}
	return nil
}

// discard aborts the write, unless it has finished.
func (d *database) discard() {
	if d.file != nil {
		_ = d.tx.Rollback() // the file is abandoned
		_ = d.file.Close()
	}
}

func appendSum(path string) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("write the database checksum: %w", err)
	}
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	if err == nil {
		_, err = f.Write(sum.Sum(nil))
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("write the database checksum: %w", err)
	}
	return nil
}

// RenewSum gives a snapshot a new checksum, and so a new name, without changing its contents. The object with the old
// name is damaged, and no object is ever replaced.
func RenewSum(path string) (string, error) {
	d, err := openSnapshot(path)
	if err != nil {
		return "", err
	}
	defer d.discard()
	if err := d.finishSnapshot(); err != nil { // the commit changes the transaction ID, and so the checksum
		return "", err
	}
	return verifyChecksum(path)
}
