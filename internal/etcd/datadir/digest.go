package datadir

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"path/filepath"

	bolt "go.etcd.io/bbolt"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/internal/cluster/podresult"
)

// Sum is a checksum over the live keys of a database: the last record of each key, from newest to oldest. It detects
// corruption. One half is the checksum with which etcd members compare their data. CPUs compute both halves as fast as
// they read.
type Sum struct {
	digest     podresult.DataDigest
	one, other hash.Hash
}

// NewSum returns the checksum of no keys.
func NewSum() *Sum {
	return &Sum{one: crc32.New(crc32.MakeTable(crc32.Castagnoli)), other: crc32.NewIEEE()}
}

// Add adds the next record, with its revision in the database's encoding.
func (s *Sum) Add(revision, record []byte) {
	s.digest.Keys++
	if s.digest.Keys == 1 {
		s.digest.Revision = int64(binary.BigEndian.Uint64(revision))
	}
	for _, h := range []hash.Hash{s.one, s.other} {
		_, _ = h.Write(revision) // a hash returns no error
		_, _ = h.Write(record)
	}
}

// Digest returns the result.
func (s *Sum) Digest() podresult.DataDigest {
	d := s.digest
	d.Hash = hex.EncodeToString(s.other.Sum(s.one.Sum(nil)))
	return d
}

// Digest summarizes the keys of a database at its newest revision.
func Digest(path string) (podresult.DataDigest, error) {
	sum := NewSum()
	err := readLive(path, func(revision, record []byte) error {
		sum.Add(revision, record)
		return nil
	})
	if err != nil {
		return podresult.DataDigest{}, err
	}
	return sum.Digest(), nil
}

// readLive passes on the last record of each key that exists. It reads backward, so that only the key of a superseded
// record is needed.
func readLive(path string, each func(revision, record []byte) error) error {
	seen := NewKeyTable(filepath.Dir(path))
	defer seen.Close()
	err := ViewAll(path, func(tx *bolt.Tx) error {
		bucket := tx.Bucket([]byte(KeyBucket))
		if bucket == nil {
			return fmt.Errorf("there is no bucket %q", KeyBucket)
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
			if deleted := len(revision) >= tombstoneBytes; !seen.Add(key) || deleted {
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
