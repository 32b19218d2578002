package datadir

import (
	"encoding/binary"
	"errors"
	"fmt"

	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/cluster/podresult"
)

// RevokeLeases deletes all leases of a database, and their keys in one more revision, as etcd would.
// Invariant: no other key changes. The digest of the rest comes from the pass that checks the digest of the whole.
func RevokeLeases(path string, whole podresult.DataDigest) (rest podresult.DataDigest, err error) {
	all, kept := NewSum(), NewSum()
	var leased [][]byte
	err = readLive(path, func(revision, record []byte) error {
		var kv mvccpb.KeyValue
		if err := proto.Unmarshal(record, &kv); err != nil {
			return err
		}
		all.Add(revision, record)
		if kv.Lease == 0 {
			kept.Add(revision, record)
		} else {
			leased = append(leased, kv.Key)
		}
		return nil
	})
	if err != nil {
		return rest, err
	}
	if found := all.Digest(); found.Keys != whole.Keys || found.Hash != whole.Hash {
		return rest, fmt.Errorf("the database has %d keys (%s), expected %d (%s)", found.Keys, found.Hash, whole.Keys,
			whole.Hash)
	}
	err = Change(path, func(tx *bolt.Tx) error {
		return errors.Join(addDeletions(tx.Bucket([]byte(KeyBucket)), leased), clearLeases(tx))
	})
	if err != nil {
		return rest, fmt.Errorf("drop the keys with a lease: %w", err)
	}
	return kept.Digest(), nil
}

// addDeletions appends tombstones. Removing the records instead would uncover older values, and lower the revision.
func addDeletions(bucket *bolt.Bucket, keys [][]byte) error {
	last, _ := bucket.Cursor().Last()
	for i, key := range keys {
		id := binary.BigEndian.AppendUint64(nil, binary.BigEndian.Uint64(last)+1)
		id = append(binary.BigEndian.AppendUint64(append(id, '_'), uint64(i)), 't')
		record, err := proto.Marshal(&mvccpb.KeyValue{Key: key})
		if err != nil {
			return err
		}
		if err := bucket.Put(id, record); err != nil {
			return err
		}
	}
	return nil
}

func clearLeases(tx *bolt.Tx) error {
	if err := tx.DeleteBucket([]byte(LeaseBucket)); err != nil && !errors.Is(err, berrors.ErrBucketNotFound) {
		return err
	}
	_, err := tx.CreateBucket([]byte(LeaseBucket))
	return err
}
