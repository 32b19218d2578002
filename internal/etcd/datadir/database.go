package datadir

import (
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"io/fs"
	"net/url"
	"runtime/debug"
	"strings"
	"syscall"
	"time"

	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/internal/cluster/state"
)

// Buckets and keys of the database (etcd server/storage/schema), and the sizes of its index, and of its revision keys:
// main and sub revision of 8 bytes each with a separator between, and a mark for a deletion
// (server/storage/mvcc/revision.go).
const (
	keyBucket          = "key"
	membersBucket      = "members"
	metaBucket         = "meta"
	authBucket         = "auth"
	authRevisionKey    = "authRevision"
	scheduledCompact   = "scheduledCompactRev"
	finishedCompact    = "finishedCompactRev"
	consistentIndexKey = "consistent_index"
	indexBytes         = 8
	recordBytes        = 17
	tombstoneBytes     = 18
	lockWait           = time.Second
)

// databaseContent is what the database records about its log.
type databaseContent struct {
	// applied is the last entry of the log whose effect the database holds; 0 when that is not known.
	applied uint64
	// names of the members that it lists, by ID: from their peer URLs, because a member that never ran has no name.
	names map[uint64]string
}

// readDatabase reads the information that complements the log. The result is empty if etcd has the database open, or
// there is no database. An error means that the database is damaged.
func readDatabase(path string, visit func(*bolt.Tx) error) (databaseContent, error) {
	content := databaseContent{names: map[uint64]string{}}
	err := View(path, func(tx *bolt.Tx) error {
		if err := visit(tx); err != nil {
			return err
		}
		if meta := tx.Bucket([]byte(metaBucket)); meta != nil {
			if index := meta.Get([]byte(consistentIndexKey)); len(index) == indexBytes {
				content.applied = binary.BigEndian.Uint64(index)
			}
		}
		bucket := tx.Bucket([]byte(membersBucket))
		if bucket == nil {
			return nil
		}
		return bucket.ForEach(func(_, value []byte) error {
			return nameMember(value, content.names)
		})
	})
	if errors.Is(err, berrors.ErrTimeout) || errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return databaseContent{}, nil
	}
	return content, err
}

// visit reads all pages to detect damaged ones, as etcd does before it starts. An etcd that starts meanwhile waits for
// the lock.
func visit(tx *bolt.Tx) error {
	return tx.ForEach(func(_ []byte, bucket *bolt.Bucket) error {
		return bucket.ForEach(func(_, _ []byte) error { return nil })
	})
}

// nameMember takes the name out of a member as etcd records it, in JSON.
func nameMember(record []byte, names map[uint64]string) error {
	var m struct {
		ID       uint64   `json:"id"`
		PeerURLs []string `json:"peerURLs"`
	}
	if err := json.Unmarshal(record, &m); err != nil {
		return fmt.Errorf("read a member: %w", err)
	}
	for _, peer := range m.PeerURLs {
		if u, err := url.Parse(peer); err == nil {
			names[m.ID], _, _ = strings.Cut(u.Hostname(), ".")
		}
	}
	return nil
}

// Sum is a checksum over the live keys of a database: the last record of each key, from newest to oldest. It detects
// corruption. One half is the checksum with which etcd members compare their data. CPUs compute both halves as fast as
// they read.
type Sum struct {
	digest     state.DataDigest
	one, other hash.Hash
}

// NewSum returns the checksum of no keys.
func NewSum() *Sum {
	return &Sum{one: crc32.New(crc32.MakeTable(crc32.Castagnoli)), other: crc32.NewIEEE()}
}

// Add adds the next record, with its revision in the database's encoding.
func (s *Sum) Add(revision, record []byte) {
	if s.digest.Keys++; s.digest.Keys == 1 {
		s.digest.Revision = int64(binary.BigEndian.Uint64(revision)) //nolint:gosec // as etcd wrote it
	}
	for _, h := range []hash.Hash{s.one, s.other} {
		_, _ = h.Write(revision) // a hash returns no error
		_, _ = h.Write(record)
	}
}

// Digest returns the result.
func (s *Sum) Digest() state.DataDigest {
	d := s.digest
	d.Hash = hex.EncodeToString(s.other.Sum(s.one.Sum(nil)))
	return d
}

// Digest summarizes the keys of a database at its newest revision.
func Digest(path string) (state.DataDigest, error) {
	sum := NewSum()
	err := readLive(path, func(revision, record []byte) error {
		sum.Add(revision, record)
		return nil
	})
	if err != nil {
		return state.DataDigest{}, err
	}
	return sum.Digest(), nil
}

// readLive passes on the last record of each key that exists. It reads backward, so that only the key of a superseded
// record is needed.
func readLive(path string, each func(revision, record []byte) error) error {
	seen := map[string]struct{}{}
	err := ViewAll(path, func(tx *bolt.Tx) error {
		bucket := tx.Bucket([]byte(keyBucket))
		if bucket == nil {
			return fmt.Errorf("there is no bucket %q", keyBucket)
		}
		cursor := bucket.Cursor()
		for revision, record := cursor.Last(); revision != nil; revision, record = cursor.Prev() {
			if len(record) == 0 {
				continue // the mark that a bump of the revision leaves
			}
			key, err := keyOf(record)
			if err != nil {
				return err
			}
			if _, replaced := seen[string(key)]; replaced {
				continue
			}
			seen[string(key)] = struct{}{}
			if deleted := len(revision) >= tombstoneBytes; deleted {
				continue
			}
			if err := each(revision, record); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("read the database: %w", err)
	}
	return nil
}

// keyOf is the key in a record, which is its first field (etcd api/mvccpb/kv.proto). The others are not read.
func keyOf(record []byte) ([]byte, error) {
	number, kind, n := protowire.ConsumeTag(record)
	if n < 0 || number != 1 || kind != protowire.BytesType {
		return nil, errors.New("read a key: the record does not begin with it")
	}
	key, size := protowire.ConsumeBytes(record[n:])
	if size < 0 {
		return nil, fmt.Errorf("read a key: %w", protowire.ParseError(size))
	}
	return key, nil
}

// View reads the database. It returns an error where bbolt would panic on a damaged page or crash on a short file.
func View(path string, read func(*bolt.Tx) error) error { return view(path, 0, read) }

// ViewAll is View for callers that read the whole database.
func ViewAll(path string, read func(*bolt.Tx) error) error { return view(path, ReadAhead, read) }

// ReadAhead makes bbolt prefetch the file sequentially, as etcd does. Reading page by page is several times slower.
const ReadAhead = syscall.MAP_POPULATE

func view(path string, mapping int, read func(*bolt.Tx) error) error {
	return open(path, bolt.Options{ReadOnly: true, MmapFlags: mapping}, func(db *bolt.DB) error { return db.View(read) })
}

// Change writes to a database without syncing it. A caller that needs durability syncs the file.
func Change(path string, write func(*bolt.Tx) error) error {
	return open(path, bolt.Options{NoSync: true, NoGrowSync: true, FreelistType: bolt.FreelistMapType},
		func(db *bolt.DB) error { return db.Update(write) })
}

func open(path string, options bolt.Options, use func(*bolt.DB) error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if problem := recover(); problem != nil {
			err = fmt.Errorf("its database is damaged: %v", problem)
		}
	}()
	options.Timeout = lockWait
	db, err := bolt.Open(path, 0o600, &options)
	if err != nil {
		return fmt.Errorf("open its database: %w", err)
	}
	defer func() {
		if closed := db.Close(); err == nil && closed != nil {
			err = fmt.Errorf("close its database: %w", closed)
		}
	}()
	return use(db)
}
