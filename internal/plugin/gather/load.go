package gather

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/metrics"
	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// shortestSpan and longestSpan bound the time between the two readings from which rates are computed.
	shortestSpan = time.Second
	longestSpan  = 5 * time.Minute
)

// The metrics that the plugin reads. All exist in etcd 3.5 to 3.7.
const (
	versionMetric   = "etcd_server_version"
	leaderMetric    = "etcd_server_is_leader"
	sizeMetric      = "etcd_mvcc_db_total_size_in_bytes"
	inUseMetric     = "etcd_mvcc_db_total_size_in_use_in_bytes"
	quotaMetric     = "etcd_server_quota_backend_bytes"
	committedMetric = "etcd_server_proposals_committed_total"
	appliedMetric   = "etcd_server_proposals_applied_total"
	pendingMetric   = "etcd_server_proposals_pending"
	electionsMetric = "etcd_server_leader_changes_seen_total"
	slowMetric      = "etcd_server_slow_apply_total"
	startMetric     = "process_start_time_seconds"
	cpuMetric       = "process_cpu_seconds_total"
	memoryMetric    = "process_resident_memory_bytes"
	callsMetric     = "grpc_server_handled_total"
	putsMetric      = "etcd_mvcc_put_total"
	deletesMetric   = "etcd_mvcc_delete_total"
	writtenMetric   = "etcd_debugging_mvcc_total_put_size_in_bytes"
	sentMetric      = "etcd_network_client_grpc_sent_bytes_total"
	receivedMetric  = "etcd_network_client_grpc_received_bytes_total"
	watchersMetric  = "etcd_debugging_mvcc_watcher_total"
	laggingMetric   = "etcd_debugging_mvcc_slow_watcher_total"
	eventsMetric    = "etcd_debugging_mvcc_events_total"
	grantedMetric   = "etcd_debugging_lease_granted_total"
	revokedMetric   = "etcd_debugging_lease_revoked_total"
	expiredMetric   = "etcd_debugging_server_lease_expired_total"
	filesMetric     = "process_open_fds"
	fileLimitMetric = "process_max_fds"
	hasLeaderMetric = "etcd_server_has_leader"
	messagesMetric  = "grpc_server_msg_received_total"
	fromPeersMetric = "etcd_network_peer_received_bytes_total"
	toPeersMetric   = "etcd_network_peer_sent_bytes_total"
	snapshotsMetric = "etcd_network_snapshot_receive_inflights_total"
	fsyncMetric     = "etcd_disk_wal_fsync_duration_seconds_bucket"
	commitMetric    = "etcd_disk_backend_commit_duration_seconds_bucket"
	tripTimeMetric  = "etcd_network_peer_round_trip_time_seconds_sum"
	tripsMetric     = "etcd_network_peer_round_trip_time_seconds_count"
)

// peerMetrics appear only once a member has exchanged data with another.
var peerMetrics = []string{tripTimeMetric, tripsMetric, fromPeersMetric, toPeersMetric, snapshotsMetric}

var wantedMetrics = append([]string{
	versionMetric, leaderMetric, sizeMetric, inUseMetric, quotaMetric, committedMetric, appliedMetric, pendingMetric,
	electionsMetric, slowMetric, startMetric, cpuMetric, memoryMetric, callsMetric, putsMetric, deletesMetric,
	writtenMetric, sentMetric, receivedMetric, watchersMetric, laggingMetric, eventsMetric, grantedMetric, revokedMetric,
	fsyncMetric, commitMetric, expiredMetric, filesMetric, fileLimitMetric, hasLeaderMetric, messagesMetric,
}, peerMetrics...)

// scrape is a member's metrics at one time.
type scrape struct {
	metrics.Samples

	at time.Time
}

// scrapeTwice returns a new scrape, and one that is at least span older. If there is no recent one, it scrapes twice.
func (s *Reader) scrapeTwice(
	ctx context.Context, pod *corev1.Pod, span time.Duration,
) (before, after scrape, err error) {
	s.mu.Lock()
	before = s.scrapes[pod.UID]
	s.mu.Unlock()
	if time.Since(before.at) > longestSpan {
		if before, err = s.scrape(ctx, pod); err != nil {
			return before, after, err
		}
	}
	etcd.Sleep(ctx, time.Until(before.at.Add(max(span, shortestSpan))))
	after, err = s.scrape(ctx, pod)
	return before, after, err
}

func (s *Reader) scrape(ctx context.Context, pod *corev1.Pod) (scrape, error) {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	forward, err := s.member(ctx, pod)
	if err != nil {
		return scrape{}, err
	}
	body, err := openMetrics(ctx, forward)
	if err != nil {
		s.forget(pod.UID)
		return scrape{}, fmt.Errorf("ask %s: %w", pod.Name, err)
	}
	defer func() { _ = body.Close() }() // it was only read
	taken := scrape{at: time.Now()}
	if taken.Samples, err = metrics.ParseSamples(body, wantedMetrics...); err != nil {
		return scrape{}, fmt.Errorf("ask %s: %w", pod.Name, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.scrapes[pod.UID] = taken
	return taken, nil
}

// loadBetween is what a member did between two scrapes; nil if it was restarted in between.
func loadBetween(before, after scrape) *view.Load {
	if before.Sum(startMetric) != after.Sum(startMetric) {
		return nil
	}
	span := after.at.Sub(before.at).Seconds()
	rate := func(name string) float64 { return max(0, after.Sum(name)-before.Sum(name)) / span }
	now := func(name string) int64 { return int64(after.Sum(name)) }
	l := &view.Load{
		Requests: rate(callsMetric), Calls: map[string]float64{}, SlowRequests: rate(slowMetric), Pending: now(pendingMetric),
		Writes: rate(putsMetric) + rate(deletesMetric), Written: rate(writtenMetric),
		Sent: rate(sentMetric), Received: rate(receivedMetric), CPU: rate(cpuMetric), Memory: now(memoryMetric),
		Watchers: now(watchersMetric), SlowWatchers: now(laggingMetric), Events: rate(eventsMetric),
		Grants: rate(grantedMetric), Leases: max(0, now(grantedMetric)-now(revokedMetric)), Elections: now(electionsMetric),
		Fsync: percentile(before, after, fsyncMetric), Commit: percentile(before, after, commitMetric),
		RoundTrips: roundTrips(before, after), Deletes: rate(deletesMetric), Expiries: rate(expiredMetric),
		OpenFiles: now(filesMetric), FileLimit: now(fileLimitMetric),
		WatchRequests: increase(before, after, messagesMetric, "grpc_method")["Watch"] / span,
	}
	if after.Samples[snapshotsMetric] != nil {
		l.Leases = 0 // a member that has caught up from a snapshot did not count the revocations that it missed
	}
	for method, calls := range increase(before, after, callsMetric, "grpc_method") {
		if calls > 0 {
			l.Calls[method] = calls / span
		}
	}
	return l
}

// progressBetween is how a member took part in Raft between two scrapes.
func progressBetween(before, after scrape) view.Progress {
	grown := func(name string) float64 { return after.Sum(name) - before.Sum(name) }
	return view.Progress{
		Span:      after.at.Sub(before.at),
		Committed: int64(before.Sum(committedMetric)), Applied: int64(before.Sum(appliedMetric)),
		Pending: int64(min(before.Sum(pendingMetric), after.Sum(pendingMetric))),
		Unanswered: before.Sum(hasLeaderMetric)+after.Sum(hasLeaderMetric) == 2 && after.Sum(snapshotsMetric) == 0 &&
			grown(fromPeersMetric) > 2*grown(toPeersMetric),
	}
}

// increase is how much a counter has grown, for each value of the label.
func increase(before, after scrape, name, label string) map[string]float64 {
	grown := after.By(name, label)
	for value, count := range before.By(name, label) {
		grown[value] -= count
	}
	return grown
}

// percentile is the 99th of what a histogram has counted between two scrapes: the upper bound of its bucket, or twice
// the last bound if it is beyond that. It is 0 if nothing was counted.
func percentile(before, after scrape, buckets string) float64 {
	counted := increase(before, after, buckets, "le")
	all := counted["+Inf"]
	if all <= 0 {
		return 0
	}
	lowest, last := math.Inf(1), 0.0
	for text, count := range counted {
		bound, err := strconv.ParseFloat(text, 64)
		if err != nil || math.IsInf(bound, 1) {
			continue
		}
		if last = max(last, bound); count >= 0.99*all {
			lowest = min(lowest, bound)
		}
	}
	return min(lowest, 2*last)
}

// roundTrips are the mean times of the probes of each peer. etcd probes only every 30 s, so there may be no new one.
func roundTrips(before, after scrape) map[string]view.RoundTrip {
	trips := map[string]view.RoundTrip{}
	sums, newSums := after.By(tripTimeMetric, "To"), increase(before, after, tripTimeMetric, "To")
	newCounts := increase(before, after, tripsMetric, "To")
	for peer, count := range after.By(tripsMetric, "To") {
		switch {
		case newCounts[peer] > 0:
			trips[peer] = view.RoundTrip{Seconds: newSums[peer] / newCounts[peer], Current: true}
		case count > 0:
			trips[peer] = view.RoundTrip{Seconds: sums[peer] / count}
		}
	}
	return trips
}
