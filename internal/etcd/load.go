package etcd

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/quorate/quorate/internal/cluster/usage"
	"github.com/quorate/quorate/internal/etcd/metrics"
)

const (
	fsyncMetric   = "etcd_disk_wal_fsync_duration_seconds"
	cpuMetric     = "process_cpu_seconds_total"
	startedMetric = "grpc_server_started_total"
	handledMetric = "grpc_server_handled_total"
)

var (
	// busyMetrics are above 0 during a long operation.
	busyMetrics = []string{
		"etcd_disk_defrag_inflight", "etcd_network_snapshot_send_inflights_total",
		"etcd_network_snapshot_receive_inflights_total", "etcd_server_snapshot_apply_in_progress_total",
	}
	loadMetrics = slices.Concat(busyMetrics, []string{
		serverIDMetric, processMetric, cpuMetric, fsyncMetric + "_sum", fsyncMetric + "_count",
		startedMetric, handledMetric, receivedMetric, sentMetric,
	})
)

// ReadLoad reads the metrics at the address, which must belong to the member.
func ReadLoad(ctx context.Context, address string, member uint64) (usage.Load, error) {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	began := time.Now()
	s, err := metrics.ReadSamples(ctx, "http://"+address+"/metrics", loadMetrics...)
	if err != nil {
		return usage.Load{}, err
	}
	if s.By(serverIDMetric, "server_id")[strconv.FormatUint(member, 16)] == 0 {
		return usage.Load{}, fmt.Errorf("metrics at %s: %w", address, errNotTheMember)
	}
	l := usage.Load{
		At: began, Process: s.Sum(processMetric), CPU: time.Duration(float64(time.Second) * s.Sum(cpuMetric)),
		Received: s.Sum(receivedMetric), Sent: s.Sum(sentMetric),
		Fsyncs: usage.Timings{Count: s.Sum(fsyncMetric + "_count"), Seconds: s.Sum(fsyncMetric + "_sum")},
		Busy:   slices.ContainsFunc(busyMetrics, func(name string) bool { return s.Sum(name) > 0 }),
	}
	started, handled := s.By(startedMetric, "grpc_service"), s.By(handledMetric, "grpc_service")
	for _, service := range []string{
		"etcdserverpb.KV", "etcdserverpb.Lease", "etcdserverpb.Watch", "v3lockpb.Lock", "v3electionpb.Election",
	} {
		l.Requests, l.Open = l.Requests+started[service], l.Open+started[service]-handled[service]
	}
	return l, nil
}
