package salvage

import (
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

// writeFrame copies a database without its keys, but for the last record: etcdutl needs the newest revision. So what it
// copies, and reads several times, is small.
func writeFrame(database, frame string) error {
	return datadir.View(database, func(tx *bolt.Tx) error {
		return datadir.Change(frame, func(to *bolt.Tx) error {
			return tx.ForEach(func(name []byte, bucket *bolt.Bucket) error {
				if string(name) != datadir.KeyBucket {
					return copyBucket(name, bucket, to)
				}
				keys, err := to.CreateBucket(name)
				if err != nil {
					return fmt.Errorf("write %s: %w", name, err)
				}
				if last, record := bucket.Cursor().Last(); last != nil {
					return keys.Put(last, record)
				}
				return nil
			})
		})
	})
}

// dropAlarms removes all alarms from a database.
func dropAlarms(tx *bolt.Tx) error {
	err := tx.DeleteBucket([]byte(datadir.AlarmBucket))
	if err == nil {
		_, err = tx.CreateBucket([]byte(datadir.AlarmBucket))
	}
	if err != nil {
		return fmt.Errorf("remove the alarms: %w", err)
	}
	return nil
}

// takeFrame brings a database to what etcdutl has made of its frame.
func takeFrame(frame, database string) error {
	return datadir.View(frame, func(tx *bolt.Tx) error {
		return datadir.Change(database, func(to *bolt.Tx) error {
			if err := removeFrame(to); err != nil {
				return err
			}
			return tx.ForEach(func(name []byte, bucket *bolt.Bucket) error { return copyBucket(name, bucket, to) })
		})
	})
}

// removeFrame leaves of a database only its keys.
func removeFrame(tx *bolt.Tx) error {
	var names [][]byte
	err := tx.ForEach(func(name []byte, _ *bolt.Bucket) error {
		if string(name) != datadir.KeyBucket {
			names = append(names, slices.Clone(name))
		}
		return nil
	})
	for _, name := range names {
		if err == nil {
			err = tx.DeleteBucket(name)
		}
	}
	if err != nil {
		return fmt.Errorf("free space for the output of etcdutl: %w", err)
	}
	return nil
}

// copyBucket adds the records of a bucket to the bucket of the same name.
func copyBucket(name []byte, from *bolt.Bucket, to *bolt.Tx) error {
	bucket, err := to.CreateBucketIfNotExists(name)
	if err == nil {
		err = from.ForEach(bucket.Put)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	return nil
}
