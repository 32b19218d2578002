package act

import (
	"context"
	"time"
)

// answerTimeout outlasts the API server, which gives up on a write, and on the webhooks that it asks, after 34 s
// (k8s.io/apiserver pkg/endpoints/handlers, requestTimeoutUpperBound).
const answerTimeout = 40 * time.Second

// answered gives a write the time until its answer comes, even past the end of the reconcile. Otherwise something may
// be created without our knowing, and would later count as lost data.
func answered(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), answerTimeout)
}

// silence is how long a write may take to fail before the next one is expected to take as long.
const silence = 5 * time.Second

// silent reports whether a write failed only after a long time. Most likely a webhook does not answer, and the next
// write would wait for it as well.
func (w *writer) silent(began time.Time, err error) bool {
	return err != nil && w.expect.now().Sub(began) >= silence
}
