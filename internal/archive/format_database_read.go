package archive

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// A record's key is its revision and the index of the event, 8 bytes each, with a separator between them. A deletion's
// key ends with a tombstone mark (etcd server/storage/mvcc/revision.go).
const (
	tombstoneBytes = 18
	separator      = '_'
	tombstoneMark  = 't'
)

func recordKey(revision int64, event int, deleted bool) []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, tombstoneBytes), uint64(revision))
	b = binary.BigEndian.AppendUint64(append(b, separator), uint64(event))
	if deleted {
		b = append(b, tombstoneMark)
	}
	return b
}

// describeDatabase reads the contents of a database. The revision is the one that etcd itself would use, regardless of
// any other source.
func describeDatabase(path string) (Full, error) {
	var f Full
	err := datadir.View(path, func(tx *bolt.Tx) error {
		r, err := datadir.ReadRevisions(tx)
		f.Revision, f.Compacted, f.Authentication = r.Current, r.Compacted, r.Authentication
		f.Size, f.Origin = tx.Size(), salvage.ReadOrigin(tx)
		return err
	})
	return f, err
}

// RevisionsAfter yields, in order, the revisions in a database that follow the given one. Compacted revisions may lack
// events.
func RevisionsAfter(path string, after int64, each func(Revision) error) error {
	return datadir.View(path, func(tx *bolt.Tx) error {
		var r Revision
		flush := func() error {
			if r.Number == 0 {
				return nil
			}
			return each(r)
		}
		cursor := tx.Bucket([]byte(datadir.KeyBucket)).Cursor()
		for key, value := cursor.Seek(recordKey(after+1, 0, false)); key != nil; key, value = cursor.Next() {
			if number := datadir.RevisionOf(key); number != r.Number {
				if err := flush(); err != nil {
					return err
				}
				r = Revision{Number: number}
			}
			r.Events = append(r.Events, Event{Deleted: len(key) == tombstoneBytes, Record: append([]byte(nil), value...)})
		}
		return flush()
	})
}

// errStop stops a walk early.
var errStop = errors.New("stop")

// RevisionIn reads one revision from a database. Events that were compacted are missing from the result.
func RevisionIn(path string, number int64) (Revision, error) {
	found := Revision{Number: number}
	err := RevisionsAfter(path, number-1, func(r Revision) error {
		if r.Number == number {
			found = r
		}
		return errStop
	})
	if err != nil && !errors.Is(err, errStop) {
		return found, fmt.Errorf("read revision %d: %w", number, err)
	}
	return found, nil
}

// Mismatches counts the events that a database records differently, or lacks although they are not compacted.
func (r Revision) Mismatches(tx *bolt.Tx, compacted int64) int {
	keys, count := tx.Bucket([]byte(datadir.KeyBucket)), 0
	for i, e := range r.Events {
		record := keys.Get(recordKey(r.Number, i, e.Deleted))
		if gone := record == nil && r.Number <= compacted; !gone && !bytes.Equal(record, e.Record) {
			count++
		}
	}
	return count
}
