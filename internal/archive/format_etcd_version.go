package archive

import (
	"context"
	"errors"
	"fmt"
	"time"

	bolt "go.etcd.io/bbolt"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// versionKeys are where etcd records the minor version that its data needs. From 3.6 on, an older etcd refuses to start
// (server/storage/schema/schema.go, Validate; server/etcdserver/version/downgrade.go, MustDetectDowngrade). etcdutl
// leaves both in what it restores.
var versionKeys = []struct{ bucket, key string }{
	{datadir.MetaBucket, "storageVersion"}, {datadir.ClusterBucket, datadir.ClusterVersionKey},
}

// NeededMinor returns the oldest etcd minor version that can use a database, such as 3.7, or "" if it is not recorded.
func NeededMinor(path string) (string, error) {
	needed := ""
	err := datadir.View(path, func(tx *bolt.Tx) error {
		for _, at := range versionKeys {
			bucket := tx.Bucket([]byte(at.bucket))
			if bucket == nil {
				continue
			}
			if minor := releases.Minor(string(bucket.Get([]byte(at.key)))); needed == "" || releases.Older(needed, minor) {
				needed = minor
			}
		}
		return nil
	})
	return needed, err
}

// Minor returns the etcd minor version that the point's data ran with, or "" if that is not recorded. An upgrade causes
// no new full copy, so only the restore tests since then, which use the members' release, show it.
func (p Point) Minor(ctx context.Context, storage store.Store) (string, error) {
	proofs, err := p.index.readProofs(ctx, store.Within(storage, p.Lineage.ID))
	if err != nil {
		return "", fmt.Errorf("read the results of restore tests: %w", err)
	}
	release, since := p.Path.Full.Etcd, p.Path.Full.sourceTaken()
	for _, proof := range proofs {
		if proof.Etcd != "" && proof.Revision <= p.Path.Revision && proof.At.After(since) &&
			!releases.Older(proof.Etcd, p.Path.Full.Etcd) {
			release, since = proof.Etcd, proof.At
		}
	}
	return releases.Minor(release), nil
}

// releaseTime is how long one member may take to report its version before the next one is asked.
const releaseTime = 3 * time.Second

// releaseOf returns the etcd version of the first member that responds.
func releaseOf(ctx context.Context, client *clientv3.Client) (string, error) {
	var failed error
	for _, endpoint := range client.Endpoints() {
		ctx, cancel := context.WithTimeout(ctx, releaseTime)
		status, err := client.Status(ctx, endpoint)
		cancel()
		if err == nil {
			return status.Version, nil
		}
		failed = errors.Join(failed, err)
	}
	return "", fmt.Errorf("ask for etcd's version: %w", failed)
}
