package etcd

import (
	"context"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
)

// hashTimeout bounds the hash of all data of a member: it reads the whole database, of 8 GiB and more, perhaps from a
// slow disk.
const hashTimeout = 10 * time.Minute

// Hash is a hash of a member's data. Hashes are comparable only if Revision and Compacted are equal.
type Hash struct {
	// Value is the hash of the keys up to Revision, excluding history that was compacted up to Compacted.
	Value     uint32
	Revision  int64
	Compacted int64
}

// HashKV implements Client.
func (c *memberClient) HashKV(ctx context.Context, revision int64) (Hash, error) {
	ctx, cancel := c.begin(ctx, hashTimeout)
	defer cancel()
	// clientv3's own dials for every call.
	r, err := c.status.HashKV(ctx, &etcdserverpb.HashKVRequest{Revision: revision})
	if err != nil {
		return Hash{}, c.failed("hash", classify(err))
	}
	return Hash{Value: r.Hash, Revision: revision, Compacted: r.CompactRevision}, nil
}
