package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"text/tabwriter"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/quorate/quorate/internal/plugin/gather"
)

// load is how busy a member is.
type load struct {
	member string
	// requests a second, and the time within which 99 of 100 writes reached the disk; not a number without any.
	requests, sync float64
}

// loads reads the members' metrics twice.
func (p *plugin) loads(ctx context.Context, a *access) ([]load, error) {
	before, began, err := p.readings(ctx, a)
	if err != nil {
		return nil, err
	}
	select {
	case <-ctx.Done():
		return nil, errors.New("interrupted")
	case <-time.After(interval):
	}
	after, ended, err := p.readings(ctx, a)
	if err != nil {
		return nil, err
	}
	var list []load
	for i, m := range a.members {
		const handled, synced = "grpc_server_handled_total", "etcd_disk_wal_fsync_duration_seconds"
		requests := gather.Sum(after[i][handled]) - gather.Sum(before[i][handled])
		list = append(list, load{
			member: m.pod.Name, requests: requests / ended.Sub(began).Seconds(),
			sync: percentile(before[i][synced], after[i][synced]),
		})
	}
	return list, nil
}

func (p *plugin) readings(ctx context.Context, a *access) ([]map[string]*dto.MetricFamily, time.Time, error) {
	var list []map[string]*dto.MetricFamily
	now := time.Now()
	for _, m := range a.members {
		families, err := p.source.Metrics(ctx, m.pod)
		if err != nil {
			return nil, now, err
		}
		list = append(list, families)
	}
	return list, now, nil
}

// percentile is the 99th of what a histogram has counted between two readings: the upper bound of its bucket.
func percentile(before, after *dto.MetricFamily) float64 {
	if len(after.GetMetric()) == 0 || len(before.GetMetric()) == 0 {
		return math.NaN()
	}
	then, now := before.GetMetric()[0].GetHistogram(), after.GetMetric()[0].GetHistogram()
	all := now.GetSampleCount() - then.GetSampleCount()
	if all == 0 || len(then.GetBucket()) != len(now.GetBucket()) {
		return math.NaN()
	}
	for i, bucket := range now.GetBucket() {
		if float64(bucket.GetCumulativeCount()-then.GetBucket()[i].GetCumulativeCount()) >= 0.99*float64(all) {
			return bucket.GetUpperBound()
		}
	}
	return math.Inf(1)
}

func writeLoads(out io.Writer, loads []load) {
	if len(loads) == 0 {
		return
	}
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "MEMBER\tREQUESTS/S\tFSYNC P99")
	for _, l := range loads {
		sync := "no writes"
		if !math.IsNaN(l.sync) {
			sync = fmt.Sprintf("%.0f ms", 1000*l.sync)
		}
		fmt.Fprintf(table, "%s\t%.1f\t%s\n", l.member, l.requests, sync)
	}
	_ = table.Flush() // the terminal is gone
}
