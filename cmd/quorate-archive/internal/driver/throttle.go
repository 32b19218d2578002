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
	// downloadPatience is the same for a download. Under a bandwidth limit, Ceph serves a large object, and then refuses
	// reads for up to two minutes (rgw_ratelimit.h). A restore that gave up would begin with that object again.
	downloadPatience = 150 * time.Second
	// busyPatience is the same for a 503 that gives no reason. A proxy with a rate limit sends that, but so does one
	// whose store is down, which must be reported quickly.
	busyPatience = 3 * time.Second
	// Most limits count requests by the second, so the first pauses are short.
	shortestPause = 150 * time.Millisecond
	longestPause  = 5 * time.Second
	// longestTrusted is the longest Retry-After that is honored at once. MinIO adds "60" to every 429 and 503
	// (writeErrorResponse in cmd/api-response.go), even if it has room a millisecond later.
	longestTrusted = 10 * time.Second
)

// throttle decides how long to wait for a store that limits its rate. All requests share it, so that a store that
// serves nothing delays only the first of them, however often the clients retry.
type throttle struct {
	mu sync.Mutex
	// served is when the store last accepted a request, and since is when it first throttled one after that.
	served, since time.Time
}

// choosePause returns how long to wait before the request is repeated; 0 if this response is its result. First is when
// the request got its first response.
func (t *throttle) choosePause(
	ctx context.Context, response *http.Response, answer []byte, first time.Time,
) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	now, start := time.Now(), first
	switch {
	case asksToSlowDown(response, answer):
		if t.since.IsZero() {
			t.since = now
		}
		if t.since.Before(first) {
			start = t.since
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
	asked := retryAfter(response)
	left := choosePatience(ctx, asked) - now.Sub(start)
	return max(0, min(left, spreadPause(asked, now.Sub(first))))
}

// retryAfter returns how long the store asks to wait; 0 if it does not say.
func retryAfter(response *http.Response) time.Duration {
	seconds, err := strconv.ParseUint(response.Header.Get("Retry-After"), 10, 16)
	if err != nil {
		return 0
	}
	return time.Duration(seconds) * time.Second
}

// choosePatience returns how long a request may be refused. It leaves out a wait that the store asks for, but that
// could not be completed, so a store that asks for ten minutes is reported at once.
func choosePatience(ctx context.Context, asked time.Duration) time.Duration {
	if isDownload(ctx) {
		return downloadPatience.Truncate(asked)
	}
	return throttlePatience.Truncate(asked)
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
// once. It grows toward a long Retry-After only while the store keeps refusing.
func spreadPause(asked, waited time.Duration) time.Duration {
	if asked > longestTrusted {
		asked = min(asked, waited)
	}
	pause := min(max(waited/3, shortestPause), longestPause)
	return max(pause, asked) + rand.N(pause)
}
