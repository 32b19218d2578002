package etcd

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/quorate/quorate/internal/etcd/metrics"
)

const (
	fsyncMetric  = "etcd_disk_wal_fsync_duration_seconds"
	commitMetric = "etcd_disk_backend_commit_duration_seconds"
	// roundTripMetric gets a sample for each peer every 30 s. The sample is a moving average of requests that are sent
	// every 4 s (server/etcdserver/api/rafthttp/probing_status.go).
	roundTripMetric = "etcd_network_peer_round_trip_time_seconds"
	cpuMetric       = "process_cpu_seconds_total"
)

var (
	// busyMetrics are above 0 during a long operation, and finishedMetrics count those that have finished.
	busyMetrics = []string{
		"etcd_disk_defrag_inflight", "etcd_network_snapshot_send_inflights_total",
		"etcd_network_snapshot_receive_inflights_total", "etcd_server_snapshot_apply_in_progress_total",
	}
	finishedMetrics = []string{
		"etcd_disk_backend_defrag_duration_seconds_count", "etcd_disk_backend_snapshot_duration_seconds_count",
		"etcd_network_snapshot_receive_success",
	}
	loadMetrics = slices.Concat(busyMetrics, finishedMetrics, []string{
		serverIDMetric, processMetric, cpuMetric, fsyncMetric + "_sum", fsyncMetric + "_count",
		commitMetric + "_sum", commitMetric + "_count", roundTripMetric + "_sum", roundTripMetric + "_count",
	})
)

// Load is one reading of a member's counters. Only the difference between two readings of one process means anything.
type Load struct {
	// At is when the reading began.
	At time.Time
	// Process is the start time of the process.
	Process float64
	// Fsyncs of the write-ahead log, and Commits of the database.
	Fsyncs, Commits Timings
	// RoundTrips to each peer.
	RoundTrips map[uint64]Timings
	// CPU is the CPU time that the process has used.
	CPU time.Duration
	// Busy reports whether a defragmentation or a snapshot is running, and Finished counts those that are over.
	Busy     bool
	Finished float64
}

// Timings are the number of operations, and the seconds that they took together.
type Timings struct{ Count, Seconds float64 }

// MeanSince returns the mean time of the operations after an earlier reading, and whether there were any.
func (t Timings) MeanSince(before Timings) (time.Duration, bool) {
	if t.Count <= before.Count {
		return 0, false
	}
	return seconds((t.Seconds - before.Seconds) / (t.Count - before.Count)), true
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// ReadLoad reads the metrics at the address, which must belong to the member.
func ReadLoad(ctx context.Context, address string, member uint64) (Load, error) {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	began := time.Now()
	s, err := metrics.ReadSamples(ctx, "http://"+address+"/metrics", loadMetrics...)
	if err != nil {
		return Load{}, err
	}
	if s.By(serverIDMetric, "server_id")[strconv.FormatUint(member, 16)] == 0 {
		return Load{}, fmt.Errorf("metrics at %s: %w", address, errNotTheMember)
	}
	timings := func(name string) Timings {
		return Timings{Count: s.Sum(name + "_count"), Seconds: s.Sum(name + "_sum")}
	}
	l := Load{
		At: began, Process: s.Sum(processMetric), CPU: seconds(s.Sum(cpuMetric)), RoundTrips: map[uint64]Timings{},
		Fsyncs: timings(fsyncMetric), Commits: timings(commitMetric),
		Busy: slices.ContainsFunc(busyMetrics, func(name string) bool { return s.Sum(name) > 0 }),
	}
	for _, name := range finishedMetrics {
		l.Finished += s.Sum(name)
	}
	sums := s.By(roundTripMetric+"_sum", "To")
	for to, count := range s.By(roundTripMetric+"_count", "To") {
		if peer, err := strconv.ParseUint(to, 16, 64); err == nil {
			l.RoundTrips[peer] = Timings{Count: count, Seconds: sums[to]}
		}
	}
	return l, nil
}
