package act

import (
	"context"
	"time"
)

// answerTimeout outlasts the API server, which gives up on a write, and on the webhooks that it asks, after 34 s
// (k8s.io/apiserver pkg/endpoints/handlers, requestTimeoutUpperBound).
const answerTimeout = 40 * time.Second

// withDetachedWriteTimeout returns a context that lets a write wait for the API server's response, even after the
// reconcile has timed out. Otherwise the operator would not know whether a PVC was created, and a missing one would
// later count as lost data.
func withDetachedWriteTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), answerTimeout)
}

// slowFailureTime is how long a write may take to fail before the next one is expected to take as long.
const slowFailureTime = 5 * time.Second

// failedSlowly reports whether a write failed only after a long time. Most likely a webhook does not answer, and the
// next write would wait for it as well.
func (w *writer) failedSlowly(began time.Time, err error) bool {
	return err != nil && w.expect.now().Sub(began) >= slowFailureTime
}
