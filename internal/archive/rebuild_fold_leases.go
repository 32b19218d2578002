package archive

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	bolt "go.etcd.io/bbolt"
	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

// fallbackTTL is the TTL of a lease that ended, or whose cluster did, before the archiver could ask for it. Most are
// locks, which a longer one would keep from their next holder.
const fallbackTTL = 60

// lateTTLReaders is how many objects with late TTLs are read at the same time.
const lateTTLReaders = 16

// writeLeases records the leases of all keys. Without its lease, a key would never expire.
func (f *folding) writeLeases(ctx context.Context) error {
	return datadir.View(f.base, func(tx *bolt.Tx) error {
		base, ids := tx.Bucket([]byte(datadir.LeaseBucket)), slices.Sorted(maps.Keys(f.chosen.leases))
		if err := f.readLateTTLs(ctx, f.findDoubtfulLeases(base)); err != nil {
			return err
		}
		for _, id := range ids {
			record := base.Get(leaseKey(id))
			if mayLackTTL(id, record) {
				record = leaseRecord(id, cmp.Or(f.leases[id], fallbackTTL))
			}
			if err := f.out.put(datadir.LeaseBucket, leaseKey(id), record); err != nil {
				return err
			}
		}
		f.unknownTTLs = f.findDoubtfulLeases(base)
		maps.DeleteFunc(f.unknownTTLs, func(id, _ int64) bool {
			_, isOpen := f.leases[id]
			return !isOpen && base.Get(leaseKey(id)) != nil // it was granted with that TTL
		})
		return nil
	})
}

func leaseKey(id int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(id)) }

// mayLackTTL reports whether a copy lacks a lease, or may have been folded before the archive had its TTL.
func mayLackTTL(id int64, record []byte) bool {
	return record == nil || bytes.Equal(record, leaseRecord(id, fallbackTTL))
}

// findDoubtfulLeases returns the leases whose TTL is not certain so far, each with a TTL of 0.
func (f *folding) findDoubtfulLeases(base *bolt.Bucket) map[int64]int64 {
	doubtful := map[int64]int64{}
	for id := range f.chosen.leases {
		record := base.Get(leaseKey(id))
		fromEtcd := record != nil && f.path.Full.Size > 0 && !f.path.Full.Folded
		if f.leases[id] == 0 && !fromEtcd && mayLackTTL(id, record) {
			doubtful[id] = 0
		}
	}
	return doubtful
}

// readLateTTLs looks up the doubtful leases. A lost object does not prevent a restore, which counts its leases.
func (f *folding) readLateTTLs(ctx context.Context, doubtful map[int64]int64) error {
	for names := range slices.Chunk(f.path.lateTTLs, lateTTLReaders) {
		if len(doubtful) == 0 {
			break
		}
		objects, err := f.fetchLateTTLs(ctx, names)
		if err != nil {
			return err
		}
		for _, late := range objects {
			for id, seconds := range late.Seconds {
				if _, wanted := doubtful[id]; wanted {
					f.leases[id] = seconds
				}
				if seconds > 0 {
					delete(doubtful, id)
				}
			}
		}
	}
	return nil
}

// fetchLateTTLs reads objects in parallel, and returns them in order.
func (f *folding) fetchLateTTLs(ctx context.Context, names []string) ([]lateTTLs, error) {
	objects := make([]lateTTLs, len(names))
	group, ctx := errgroup.WithContext(ctx)
	for i, name := range names {
		group.Go(func() error {
			if err := readJSON(ctx, f.storage, name, &objects[i]); !IsDamaged(err) {
				return err
			}
			return nil
		})
	}
	return objects, group.Wait()
}

// LeaseWarning is a suffix for the description of the restored state; "" if every TTL is known.
func (f Folded) LeaseWarning() string {
	if f.UnknownTTLs == 0 {
		return ""
	}
	return fmt.Sprintf(" (warning: the archive lacks the TTL of %d of its leases. Their keys expire after %d s, unless "+
		"clients renew them)", f.UnknownTTLs, fallbackTTL)
}
