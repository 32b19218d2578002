// Package undo shows the history of keys, and brings back an earlier state of them with ordinary writes. It reads from
// etcd's own history and from the archive, and streams both.
package undo

import (
	"context"
	"io"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive/query"
)

// MemoryLimit is a soft limit for debug.SetMemoryLimit. Without it, garbage can double what large responses take.
const MemoryLimit = 112 << 20

// Cluster is a running etcd, and its archive.
type Cluster struct {
	// Archive writes the archive's answer to a request. If it is nil, NoArchive says why.
	Archive   func(ctx context.Context, q query.Request, out io.Writer) error
	NoArchive string
	// ArchiveLag is how long to wait for the archive to reach a recent time.
	ArchiveLag time.Duration
	// Progress is called during long work, by one goroutine at a time. The total is 0 if it is unknown.
	Progress func(stage Stage, done, total int64)
	// Confirm is asked before a read that slows a member down. An error cancels the read.
	Confirm func(warning string) error
	// Metrics returns a member's metrics page, for the quota if etcd's status does not report it. It may be nil.
	Metrics func(ctx context.Context) ([]byte, error)

	// fewKeys is how many keys a revert reads by name. For more, it scans the prefix.
	fewKeys int
	// These are the protocol's clients, because etcd's own cannot limit the size of one response.
	kv          pb.KVClient
	leases      pb.LeaseClient
	watches     pb.WatchClient
	maintenance pb.MaintenanceClient
}

// Stage is a kind of work that reports its progress.
type Stage string

// The stages. Reading counts bytes, waiting counts nothing, and the others count keys.
const (
	Waiting   Stage = "Waiting for the archive to reach that time"
	Reading   Stage = "Reading the archive"
	Comparing Stage = "Comparing keys"
	Writing   Stage = "Writing keys"
)

// New returns a cluster without an archive.
func New(client *clientv3.Client) *Cluster {
	conn := client.ActiveConnection()
	return &Cluster{
		NoArchive: "the cluster has no EtcdArchive", Progress: func(Stage, int64, int64) {}, fewKeys: 10_000,
		kv: pb.NewKVClient(conn), leases: pb.NewLeaseClient(conn), watches: pb.NewWatchClient(conn),
		maintenance: pb.NewMaintenanceClient(conn), Confirm: func(string) error { return nil },
	}
}
