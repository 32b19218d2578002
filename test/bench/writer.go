package main

import (
	"context"
	"fmt"
	"time"
	"uuid"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/recorder"
)

const (
	// pace is the time between two writes of one client.
	pace = 40 * time.Millisecond
	// attemptTimeout is when the client tries a write again that was not answered.
	attemptTimeout = 500 * time.Millisecond
	// giveUpAfter is when a write counts as failed.
	giveUpAfter = 15 * time.Second
	// giveUpInOutage replaces giveUpAfter when all members stop, and none can answer for a while.
	giveUpInOutage = time.Minute
	// servedShare is the share of its healthy throughput below which a client's service counts as degraded.
	servedShare = 0.8
)

// writer writes through one client, as an application would.
type writer struct {
	*recorder.Writer
	route  route
	client *clientv3.Client
}

// writers write at the same time.
type writers []*writer

// write starts count writers on each route, and returns when the first writes of each are acknowledged.
func (s *stage) write(ctx context.Context, count, members int, o recorder.Options) (all writers, err error) {
	for _, r := range routes() {
		for range count {
			c, err := s.connect(ctx, r, members)
			if err != nil {
				all.stop()
				return nil, err
			}
			o.Prefix, o.ValueSuffix = "/bench/"+uuid.New().String()+"/", "="
			all = append(all, &writer{recorder.Start(ctx, recorder.Through(c), o), r, c})
		}
	}
	const first = 10
	err = all.await(ctx, "begin to write", func(r recorder.Record) bool { return len(r.Acknowledged) >= first })
	if err != nil {
		all.stop()
		return nil, err
	}
	return all, nil
}

func (all writers) await(ctx context.Context, what string, done func(recorder.Record) bool) error {
	return repeat(ctx, what, func(context.Context) error {
		for _, w := range all {
			if r := w.Record(); !done(r) {
				return fmt.Errorf("the client of the %s is not served, its last failure is: %w", w.route, r.LastFailure)
			}
		}
		return nil
	})
}

// resumed returns after each writer's next acknowledgment, so that a write in progress is counted and its pause is
// complete.
func (all writers) resumed(ctx context.Context) error {
	since := time.Now()
	return all.await(ctx, "write after the operation", func(r recorder.Record) bool {
		return r.LastAcknowledged.After(since)
	})
}

func (all writers) stop() {
	for _, w := range all {
		w.Stop()
		_ = w.client.Close() // always reports that its own context has ended
	}
}

// service returns the requests on a route that ended within a period.
func (all writers) service(r route, from, to time.Time) service {
	var requests []recorder.Request
	for _, w := range all {
		if w.route == r {
			requests = append(requests, w.Record().Requests...)
		}
	}
	return newService(requests, from, to)
}
