// Package recorder writes to etcd in the background and records every request. Tests, benchmarks and the demo use it
// to find out which writes were acknowledged, failed or were lost, and how long writes paused.
package recorder

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// Forever is the Options.RetryFor that retries a write until it is acknowledged.
const Forever time.Duration = math.MaxInt64

// Options configure a Writer. The zero value adds nothing to etcd's client: no timeout, no retries and no pacing.
// Connection settings, such as the backoff between dials, belong to the client that the caller passes.
type Options struct {
	// Prefix begins each key, and the number of the write follows.
	Prefix string
	// ValueSuffix is appended to a key to make its value.
	ValueSuffix string
	// Interval starts writes at a fixed rate, unless they take longer. The first write waits for one interval.
	Interval time.Duration
	// Delay is the time between the end of one write and the start of the next, if there is no Interval.
	Delay time.Duration
	// Timeout limits each request.
	Timeout time.Duration
	// RetryFor is how long a write is retried before it is given up. Retrying is safe, because the value is the same.
	RetryFor time.Duration
	// RetryDelay is the time before a retry. If it is zero, a retry is paced like a new write.
	RetryDelay time.Duration
}

// Route chooses the client for a request of the nth write, counted from 0. An error counts as a failed request.
type Route func(ctx context.Context, n int, retry bool) (*clientv3.Client, error)

// Through sends all requests through one client.
func Through(c *clientv3.Client) Route {
	return func(context.Context, int, bool) (*clientv3.Client, error) { return c, nil }
}

// Writer writes new keys, one request at a time. Its methods are safe for concurrent use.
type Writer struct {
	route   Route
	options Options
	started time.Time
	ticks   <-chan time.Time
	// cancel also ends the request in flight, and finish does not.
	cancel, finish context.CancelFunc
	done           chan struct{}

	mu       sync.Mutex
	requests []Request
}

// Start starts a Writer, which runs until it is stopped or the context ends.
func Start(ctx context.Context, route Route, o Options) *Writer {
	w := &Writer{route: route, options: o, started: time.Now(), done: make(chan struct{})}
	ctx, w.cancel = context.WithCancel(ctx)
	running, finish := context.WithCancel(ctx)
	w.finish = finish
	go func() {
		defer close(w.done)
		defer w.cancel()
		if o.Interval > 0 {
			ticker := time.NewTicker(o.Interval)
			defer ticker.Stop()
			w.ticks = ticker.C
			if !w.wait(running, 0) {
				return
			}
		}
		w.run(ctx, running)
	}()
	return w
}

// Prefix returns the prefix of the Writer's keys.
func (w *Writer) Prefix() string { return w.options.Prefix }

// Record returns what has happened so far.
func (w *Writer) Record() Record {
	w.mu.Lock()
	requests := slices.Clip(w.requests) // entries are only appended
	w.mu.Unlock()
	return NewRecord(w.started, requests)
}

// Stop cancels the request in flight, which etcd may still apply, and returns the record. It can be called repeatedly.
func (w *Writer) Stop() Record {
	w.cancel()
	return w.Finish()
}

// Finish is like Stop, but waits for the result of the request in flight.
func (w *Writer) Finish() Record {
	w.finish()
	<-w.done
	return w.Record()
}

// run sends requests with ctx, until running ends.
func (w *Writer) run(ctx, running context.Context) {
	for n, retry, begun := 0, false, (time.Time{}); ; {
		r := w.put(ctx, n, retry)
		if r.Err != nil && ctx.Err() != nil {
			return // canceled by the caller, which is no failure of etcd
		}
		if !retry {
			begun = r.Start
		}
		r.GivenUp = r.Err != nil && r.End.Sub(begun) >= w.options.RetryFor
		w.mu.Lock()
		w.requests = append(w.requests, r)
		w.mu.Unlock()
		delay := w.options.RetryDelay
		if retry = r.Err != nil && !r.GivenUp; !retry {
			n, delay = n+1, 0
		}
		if !w.wait(running, delay) {
			return
		}
	}
}

// wait waits for the delay or, if that is zero, until the next write is due. It reports whether to continue.
func (w *Writer) wait(running context.Context, delay time.Duration) bool {
	due := w.ticks
	if delay > 0 {
		due = time.After(delay)
	} else if due == nil {
		due = time.After(w.options.Delay)
	}
	select {
	case <-due:
	case <-running.Done():
	}
	return running.Err() == nil
}

func (w *Writer) put(ctx context.Context, n int, retry bool) Request {
	key := fmt.Sprintf("%s%08d", w.options.Prefix, n)
	r := Request{Key: key, Value: key + w.options.ValueSuffix, Start: time.Now()}
	client, err := w.route(ctx, n, retry)
	if err == nil {
		r.Revision, err = w.send(ctx, client, r)
	}
	r.End, r.Err = time.Now(), err
	return r
}

func (w *Writer) send(ctx context.Context, client *clientv3.Client, r Request) (revision int64, err error) {
	if w.options.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, w.options.Timeout)
		defer cancel()
	}
	response, err := client.Put(ctx, r.Key, r.Value)
	if err != nil {
		return 0, err
	}
	return response.Header.Revision, nil
}
