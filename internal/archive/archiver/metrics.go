package archiver

import (
	"context"
	"time"

	dto "github.com/prometheus/client_model/go"
)

// etcd metrics that provide what no watch reports, without a request that goes through raft.
const (
	startMetric          = "process_start_time_seconds"
	versionMetric        = "etcd_cluster_version"
	authenticationMetric = "etcd_debugging_auth_revision"
	compactMetric        = "etcd_debugging_mvcc_compact_revision"
	compactionsMetric    = "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds"
	batchesMetric        = "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds"
	sizeMetric           = "etcd_mvcc_db_total_size_in_use_in_bytes"
	isLeaderMetric       = "etcd_server_is_leader"
	hasLeaderMetric      = "etcd_server_has_leader"
	metricsTimeout       = 5 * time.Second
)

// memberMetrics are the values that a member reports in its metrics.
type memberMetrics struct {
	authentication uint64
	version        string // of the cluster, as in 3.6
	size           int64
	compaction     compaction
	// isLeader and hasLeader are 0 or 1.
	isLeader, hasLeader int64
}

// compaction is a member's compaction progress.
type compaction struct {
	process float64 // start time: a restart clears its cached hashes
	// revision is the revision of the last hash that was requested.
	revision int64
	// finished counts whole compactions, and batches their parts.
	finished, batches uint64
}

// MetricsReader returns the metrics of the member at a URL, by name.
type MetricsReader func(ctx context.Context, url string) (map[string]*dto.MetricFamily, error)

func (read MetricsReader) readMember(ctx context.Context, url string) (memberMetrics, error) {
	ctx, cancel := context.WithTimeout(ctx, metricsTimeout)
	defer cancel()
	families, err := read(ctx, url)
	if err != nil {
		return memberMetrics{}, err
	}
	return parseMetrics(families), nil
}

func parseMetrics(families map[string]*dto.MetricFamily) memberMetrics {
	only := func(name string) *dto.Metric {
		if m := families[name].GetMetric(); len(m) == 1 {
			return m[0]
		}
		return nil
	}
	m := memberMetrics{
		authentication: uint64(only(authenticationMetric).GetGauge().GetValue()),
		size:           int64(only(sizeMetric).GetGauge().GetValue()),
		isLeader:       int64(only(isLeaderMetric).GetGauge().GetValue()),
		hasLeader:      int64(only(hasLeaderMetric).GetGauge().GetValue()),
		compaction: compaction{
			process: only(startMetric).GetGauge().GetValue(), revision: int64(only(compactMetric).GetGauge().GetValue()),
			finished: only(compactionsMetric).GetHistogram().GetSampleCount(),
			batches:  only(batchesMetric).GetHistogram().GetSampleCount(),
		},
	}
	for _, v := range families[versionMetric].GetMetric() {
		if v.GetGauge().GetValue() == 1 && len(v.GetLabel()) == 1 {
			m.version = v.GetLabel()[0].GetValue()
		}
	}
	return m
}
