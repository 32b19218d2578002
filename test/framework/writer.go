package framework

import (
	"context"
	"errors"
	"fmt"
	"time"
	"uuid"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/recorder"
)

const (
	// putTimeout is when a member that does not answer is given up for another one.
	putTimeout = 1500 * time.Millisecond
	// turns is how many writes go through one member before the next one gets its turn.
	turns = 5
)

// Writer writes through one member after the other. It retries a failed write through another member until it is
// acknowledged, so the longest gap is how long the cluster was unavailable.
type Writer struct{ *recorder.Writer }

// Record is what a Writer has done.
type Record = recorder.Record

// Write starts a Writer below a prefix of its own. pace is the time between two writes.
func (m *Members) Write(ctx context.Context, pace time.Duration) *Writer {
	prefix := "/writer/" + uuid.New().String() + "/"
	return &Writer{recorder.Start(ctx, (&rotation{members: m}).route, recorder.Options{
		Prefix: prefix, ValueSuffix: "=" + prefix, Interval: pace, Timeout: putTimeout, RetryFor: recorder.Forever,
	})}
}

// MoreAcknowledged waits until so many further writes are acknowledged.
func (w *Writer) MoreAcknowledged(ctx context.Context, n int) error {
	before := len(w.Record().Acknowledged)
	return Eventually(ctx, func(context.Context) string {
		r := w.Record()
		if more := len(r.Acknowledged) - before; more < n {
			return fmt.Sprintf("%d further writes were acknowledged, want %d; last failure: %v", more, n, r.LastFailure)
		}
		return ""
	})
}

// rotation gives the ready members their turns.
type rotation struct {
	members *Members
	ready   *readyPods
	turn    int
	current *clientv3.Client
}

func (r *rotation) route(ctx context.Context, n int, retry bool) (_ *clientv3.Client, err error) {
	if r.ready == nil {
		r.ready = r.members.watchReadyPods(ctx) // this context ends with the writer
	}
	if retry {
		r.current = nil
	}
	if r.current == nil || n%turns == 0 {
		r.turn++
		r.current, err = r.next(ctx)
	}
	return r.current, err
}

// next returns the ready member whose turn it is. If the API server does not answer, which is no failure of etcd, the
// current member has another turn.
func (r *rotation) next(ctx context.Context) (*clientv3.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, putTimeout)
	defer cancel()
	ready, err := r.ready.list(ctx)
	switch {
	case err != nil && r.current != nil:
		return r.current, nil
	case err != nil:
		return nil, err
	case len(ready) == 0:
		return nil, errors.New("no member is ready")
	}
	return r.members.ClientOf(ctx, &ready[r.turn%len(ready)])
}
