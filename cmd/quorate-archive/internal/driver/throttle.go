package driver

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// throttlePatience is how long a store may throttle without serving anything. Ceph counts requests by the minute.
	throttlePatience = 90 * time.Second
	// busyPatience is the same for a 503 that gives no reason. A proxy with a rate limit sends that, but so does one
	// whose store is down, which must be reported quickly.
	busyPatience = 3 * time.Second
	// Most limits count requests by the second, so the first pauses are short.
	shortestPause = 150 * time.Millisecond
	longestPause  = 5 * time.Second
)

// throttle decides how long to wait for a store that limits its rate. All requests share it, so that a store that
// serves nothing delays only the first of them, however often the clients retry.
type throttle struct {
	mu sync.Mutex
	// served is when the store last accepted a request, and since is when it first throttled one after that.
	served, since time.Time
}

// choosePause returns how long to wait before the request is repeated; 0 if this response is its result.
func (t *throttle) choosePause(response *http.Response, answer []byte, began, now time.Time) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	deadline := began.Add(throttlePatience)
	switch {
	case asksToSlowDown(response, answer):
		if t.since.IsZero() {
			t.since = now
		}
		if t.since.Before(began) {
			deadline = t.since.Add(throttlePatience)
		}
	case response.StatusCode == http.StatusServiceUnavailable:
		if now.Sub(t.served) > busyPatience {
			return 0
		}
	default:
		if response.StatusCode < http.StatusInternalServerError {
			t.served = now
			t.since = time.Time{}
		}
		return 0
	}
	pause := spreadPause(response, now.Sub(began))
	if now.Add(pause).After(deadline) {
		return 0
	}
	return pause
}

// asksToSlowDown recognizes the answers of GCS and R2 (429), S3 and its relatives (SlowDown), and Azure (ServerBusy).
// MinIO's SlowDownRead and SlowDownWrite mean that it has lost its quorum.
func asksToSlowDown(response *http.Response, answer []byte) bool {
	if response.StatusCode != http.StatusServiceUnavailable {
		return response.StatusCode == http.StatusTooManyRequests
	}
	serverBusy := response.Header.Get("X-Ms-Error-Code") == "ServerBusy"
	return serverBusy || bytes.Contains(answer, []byte("<Code>SlowDown</Code>"))
}

// throttledKey is the context key of a flag that says whether the store's last answer was to slow down.
type throttledKey struct{}

func noteThrottling(ctx context.Context, response *http.Response, answer []byte) {
	if throttled, wanted := ctx.Value(throttledKey{}).(*atomic.Bool); wanted {
		throttled.Store(asksToSlowDown(response, answer))
	}
}

// TryFor gives requests a timeout, and says in its error if the store was throttling them. The clients report only the
// deadline, which looks like a network problem.
func TryFor(ctx context.Context, timeout time.Duration, requests func(context.Context) error) error {
	var throttled atomic.Bool
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, throttledKey{}, &throttled), timeout)
	defer cancel()
	err := requests(ctx)
	if errors.Is(err, context.DeadlineExceeded) && throttled.Load() {
		return fmt.Errorf("the store is throttling requests (SlowDown, ServerBusy or 429): %w", err)
	}
	return err
}

// spreadPause grows with the time that a request has waited, and is random, so that parallel reads do not return at
// once. It is never shorter than the store asks for.
func spreadPause(response *http.Response, waited time.Duration) time.Duration {
	pause := min(max(waited/3, shortestPause), longestPause)
	spread := rand.N(pause)
	if seconds, err := strconv.ParseUint(response.Header.Get("Retry-After"), 10, 16); err == nil {
		pause = max(pause, time.Duration(seconds)*time.Second)
	}
	return pause + spread
}
