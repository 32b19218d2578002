package datadir

import (
	"bytes"
	"encoding/binary"
	"path/filepath"

	bolt "go.etcd.io/bbolt"
)

// CheckDatabase checks that a database without a checksum is consistent in itself. That does not show that it is what
// etcd wrote: a changed value, or missing keys below the last compaction, need a witness.
func CheckDatabase(path string) error {
	if _, err := checkPages(path); err != nil {
		return err
	}
	return viewHistory(path, func(*history) error { return nil })
}

// history finds the state of a key at any revision since the last compaction.
type history struct {
	Revisions
	tx      *bolt.Tx
	records *bolt.Bucket
	// newest has the last record of each key, and previous the one before each record that is not compacted.
	newest, previous *KeyTable
	// horizon is the highest revision that will still be asked for.
	horizon int64
}

// viewHistory checks and indexes all records of a database whose pages were checked.
func viewHistory(path string, read func(*history) error) error {
	h := &history{newest: NewKeyTable(filepath.Dir(path)), previous: NewKeyTable(filepath.Dir(path))}
	defer h.newest.Close()
	defer h.previous.Close()
	return ViewAll(path, func(tx *bolt.Tx) (err error) {
		if h.Revisions, err = ReadRevisions(tx); err != nil {
			return damaged("%v", err)
		}
		h.tx, h.records, h.horizon = tx, tx.Bucket([]byte(KeyBucket)), h.Current
		if err := h.index(); err != nil {
			return err
		}
		if err := checkOtherRecords(tx); err != nil {
			return err
		}
		return read(h)
	})
}

// oldest is the first revision whose state is known.
func (h *history) oldest() int64 { return max(1, h.Compacted) }

func (h *history) index() error {
	last := recordID{main: h.oldest()}
	return h.records.ForEach(func(key, record []byte) error {
		id := parseRecordID(key)
		kv, ok := parseKeyValue(record)
		switch {
		case !ok || id.main < 1 || !bytes.Equal(id.bytes(), key):
			return damaged("a record near revision %d cannot be read", max(id.main, last.main))
		case len(record) == 0 && id.main <= h.Compacted:
			return nil // the mark that a bump of the revision leaves
		case len(kv.key) == 0 || (!id.deleted && kv.modified != id.main):
			return damaged("revision %d has the record of revision %d", id.main, kv.modified)
		}
		previous := h.newest.swap(kv.key, id)
		if id.main <= h.Compacted {
			return nil
		}
		if !id.follows(last) {
			return damaged("records are missing between revisions %d and %d", last.main, id.main)
		}
		if !kv.follows(h.read(previous), id) {
			return damaged("the key of revision %d does not continue its previous version", id.main)
		}
		last = id
		h.previous.swap(key, previous)
		return nil
	})
}

func (id recordID) follows(last recordID) bool {
	return (id.main == last.main+1 && id.sub == 0) || (id.main == last.main && id.sub == last.sub+1)
}

func (kv keyValue) follows(previous keyValue, id recordID) bool {
	switch {
	case id.deleted:
		return previous.version > 0
	case previous.version == 0:
		return kv.version == 1 && kv.created == id.main
	default:
		return kv.version == previous.version+1 && kv.created == previous.created
	}
}

func (h *history) read(id recordID) keyValue {
	if id.main == 0 || id.deleted {
		return keyValue{}
	}
	kv, _ := parseKeyValue(h.records.Get(id.bytes())) // index has checked it
	return kv
}

// at returns a key's state at a revision. It forgets the records above the horizon, so that a key that was written
// often is not searched from its end each time.
func (h *history) at(key []byte, revision int64) keyValue {
	id := h.newest.get(key)
	for id.main > revision {
		forget := id.main > h.horizon
		if id = h.previous.get(id.bytes()); forget {
			h.newest.swap(key, id)
		}
	}
	return h.read(id)
}

// eachLive passes on the keys at the current revision. The horizon must still be there.
func (h *history) eachLive(each func(keyValue)) {
	cursor := h.records.Cursor()
	for key, record := cursor.First(); key != nil; key, record = cursor.Next() {
		steps.Add(1)
		if kv, _ := parseKeyValue(record); kv.version > 0 && h.newest.get(kv.key) == parseRecordID(key) {
			each(kv)
		}
	}
}

// checkOtherRecords checks leases, users and roles, whose first field repeats their key.
func checkOtherRecords(tx *bolt.Tx) error {
	for _, name := range []string{LeaseBucket, userBucket, roleBucket} {
		err := eachIn(tx, name, func(key, record []byte) error {
			m, ok := parseMessage(record)
			if name == LeaseBucket {
				m.bytes[1] = binary.BigEndian.AppendUint64(nil, m.numbers[1])
			}
			if !ok || !bytes.Equal(key, m.bytes[1]) {
				return damaged("a record in the bucket %s cannot be read", name)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
