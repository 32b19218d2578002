package etcd

import (
	"context"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/etcd/metrics"
	"github.com/quorate/quorate/internal/httpclient"
)

// livenessTimeout bounds each request to a process that is suspected to hang. A live one answers from memory.
const livenessTimeout = 2 * time.Second

// Liveness is what the metrics port shows of a member that does not answer on its client port.
type Liveness struct {
	// Hung means that the kernel accepted the connection and the process never replied. A connection that is refused or
	// dropped on the way says nothing about the process.
	Hung bool
	// Defragmenting and Snapshot mean that the process is alive, and busy with work that blocks its database.
	Defragmenting, Snapshot bool
	// Empty means that the process is alive and has never applied a raft entry.
	Empty bool
	// Leaderless means that the process is alive and knows no leader.
	Leaderless bool
}

// unpooled makes a new connection for each request. One from a pool would not show that the network still works.
var unpooled = httpclient.New(&http.Transport{
	DisableKeepAlives: true, MaxResponseHeaderBytes: httpclient.MaxHeaderBytes,
})

// ReadLiveness requests the liveness path of the member whose metrics port is at the address.
func ReadLiveness(ctx context.Context, address, path string) Liveness {
	var connected atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}
	probe, cancel := context.WithTimeout(httptrace.WithClientTrace(ctx, trace), livenessTimeout)
	defer cancel()
	body, err := metrics.Open(probe, unpooled, "http://"+address+path)
	if err != nil {
		return Liveness{Hung: connected.Load() && probe.Err() != nil && ctx.Err() == nil}
	}
	_ = body.Close() // the status is the answer
	return readActivity(ctx, address)
}

// readActivity reads etcd's gauges of long operations (server/storage/backend/metrics.go, etcdserver/metrics.go,
// etcdserver/api/rafthttp/metrics.go).
func readActivity(ctx context.Context, address string) Liveness {
	ctx, cancel := context.WithTimeout(ctx, livenessTimeout)
	defer cancel()
	const (
		applied       = "etcd_server_proposals_applied_total"
		hasLeader     = "etcd_server_has_leader"
		defragmenting = "etcd_disk_defrag_inflight"
		receiving     = "etcd_network_snapshot_receive_inflights_total"
		applying      = "etcd_server_snapshot_apply_in_progress_total"
	)
	s, err := metrics.ReadSamples(ctx, "http://"+address+"/metrics",
		applied, hasLeader, defragmenting, receiving, applying)
	if err != nil {
		return Liveness{}
	}
	raised := func(name string) bool { return s.Sum(name) > 0 }
	return Liveness{
		Empty:         s[applied] != nil && !raised(applied),
		Leaderless:    s[hasLeader] != nil && !raised(hasLeader),
		Defragmenting: raised(defragmenting),
		Snapshot:      raised(receiving) || raised(applying),
	}
}
