package datadir

import (
	"encoding/binary"
	"errors"

	bolt "go.etcd.io/bbolt"
)

// Revisions are the revisions that a database records.
type Revisions struct {
	// Current is the revision that etcd would start with, and Compacted is that of the last compaction.
	Current, Compacted int64
	// Authentication is the revision of the users and roles.
	Authentication uint64
}

// ReadRevisions reads them from a database.
func ReadRevisions(tx *bolt.Tx) (Revisions, error) {
	var r Revisions
	meta, keys := tx.Bucket([]byte(MetaBucket)), tx.Bucket([]byte(KeyBucket))
	if meta == nil || keys == nil {
		return r, errors.New("it is not an etcd database")
	}
	r.Compacted = max(RevisionOf(meta.Get([]byte(ScheduledCompact))), RevisionOf(meta.Get([]byte(FinishedCompact))))
	last, _ := keys.Cursor().Last()
	r.Current = max(1, RevisionOf(last), r.Compacted)
	if auth := tx.Bucket([]byte(AuthBucket)); auth != nil {
		if b := auth.Get([]byte(authRevisionKey)); len(b) == 8 {
			r.Authentication = binary.BigEndian.Uint64(b)
		}
	}
	return r, nil
}

// RevisionOf returns the revision in the key of a record, or 0 if the key is too short.
func RevisionOf(key []byte) int64 {
	if len(key) < recordBytes {
		return 0
	}
	return int64(binary.BigEndian.Uint64(key))
}
