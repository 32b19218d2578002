package datadir_test

import (
	"encoding/binary"
	"maps"
	"path/filepath"
	"testing"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// at is the key of a record (etcd server/storage/mvcc/revision.go).
func at(revision uint64, deleted bool) string {
	b := append(binary.BigEndian.AppendUint64(nil, revision), "_\x00\x00\x00\x00\x00\x00\x00\x00"...)
	if deleted {
		b = append(b, 't')
	}
	return string(b)
}

func digest(t *testing.T, records map[string]*mvccpb.KeyValue) podresult.DataDigest {
	t.Helper()
	path := filepath.Join(t.TempDir(), "db")
	db, err := bolt.Open(path, 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bolt.Tx) error {
		bucket, err := tx.CreateBucket([]byte("key"))
		for key, kv := range records {
			record, marshalErr := proto.Marshal(kv)
			if err != nil || marshalErr != nil {
				t.Fatal(err, marshalErr)
			}
			err = bucket.Put([]byte(key), record)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	d, err := datadir.Digest(path)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestDigest_IgnoresHistory(t *testing.T) {
	t.Parallel()
	kv := func(key, value string, lease int64) *mvccpb.KeyValue {
		return &mvccpb.KeyValue{Key: []byte(key), Value: []byte(value), Lease: lease}
	}
	newest := map[string]*mvccpb.KeyValue{at(4, false): kv("a", "new", 0), at(5, false): kv("b", "", 7)}
	want := digest(t, newest)
	if want.Keys != 2 || want.Revision != 5 {
		t.Errorf("the digest is %+v, want one of 2 keys at revision 5", want)
	}
	whole := maps.Clone(newest)
	whole[at(2, false)], whole[at(3, false)], whole[at(6, true)] = kv("a", "old", 0), kv("c", "gone", 0), kv("c", "", 0)
	whole[at(1_000_000_006, false)] = &mvccpb.KeyValue{} // etcdutl's mark of a bumped revision
	if got := digest(t, whole); got != want {
		t.Errorf("with history the digest is %+v, want %+v", got, want)
	}
	for name, change := range map[string]*mvccpb.KeyValue{
		"value": kv("a", "neu", 0), "lease": kv("a", "new", 1), "key": kv("d", "new", 0),
	} {
		other := maps.Clone(newest)
		other[at(4, false)] = change
		if digest(t, other).Hash == want.Hash {
			t.Errorf("the digest ignores a changed %s", name)
		}
	}
}
