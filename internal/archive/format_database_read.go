package archive

import (
	"encoding/binary"
	"errors"
	"fmt"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// Buckets and keys of etcd's database (etcd server/storage/schema).
const (
	keyBucket        = "key"
	metaBucket       = "meta"
	leaseBucket      = "lease"
	alarmBucket      = "alarm"
	authBucket       = "auth"
	authEnabledKey   = "authEnabled"
	scheduledCompact = "scheduledCompactRev"
	finishedCompact  = "finishedCompactRev"
)

// A record's key is its revision and the number of the event in it, 8 bytes each with a separator between; a deletion's
// has a mark behind (etcd server/storage/mvcc/revision.go).
const (
	recordBytes    = 17
	tombstoneBytes = 18
	separator      = '_'
	tombstoneMark  = 't'
)

func recordKey(revision int64, event int, deleted bool) []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, tombstoneBytes), uint64(revision)) //nolint:gosec // never negative
	b = binary.BigEndian.AppendUint64(append(b, separator), uint64(event))                //nolint:gosec // as above
	if deleted {
		b = append(b, tombstoneMark)
	}
	return b
}

// describe reads the contents of a database. The revision is the one that etcd itself would use, regardless of any
// other source.
func describe(path string) (Full, error) {
	var f Full
	err := datadir.View(path, func(tx *bolt.Tx) error {
		r, err := datadir.ReadRevisions(tx)
		f.Revision, f.Compacted, f.Authentication = r.Current, r.Compacted, r.Authentication
		f.Size, f.Origin = tx.Size(), salvage.ReadOrigin(tx)
		return err
	})
	return f, err
}

// revisionsAfter yields, in order, the revisions in a database that follow the given one. Compacted revisions may lack
// events.
func revisionsAfter(path string, after int64, each func(Revision) error) error {
	return datadir.View(path, func(tx *bolt.Tx) error {
		var r Revision
		flush := func() error {
			if r.Number == 0 {
				return nil
			}
			return each(r)
		}
		cursor := tx.Bucket([]byte(keyBucket)).Cursor()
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

// revisionIn is a single revision of a database, as far as that is left; without events when nothing is.
func revisionIn(path string, number int64) (Revision, error) {
	found := Revision{Number: number}
	err := revisionsAfter(path, number-1, func(r Revision) error {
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
