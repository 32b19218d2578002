// Package clock compares the operator's clock with the API server's.
package clock

import (
	"net/http"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/cluster/pki"
)

// precision keeps a reported difference from changing with each response. Time zones differ by multiples of it.
const precision = 15 * time.Minute

// API is the API server's clock, read from the Date header of the responses that the operator gets anyway.
type API struct{ last atomic.Pointer[reading] }

type reading struct{ date, received time.Time }

// Now returns the API server's time, or the local time before its first response. The age of a reading comes from the
// monotonic clock, so a step of the local clock does not affect it.
func (a *API) Now() time.Time {
	if r := a.last.Load(); r != nil {
		return r.date.Add(time.Since(r.received))
	}
	return time.Now()
}

// Wrap returns a transport that reads the clock from each response.
func (a *API) Wrap(next http.RoundTripper) http.RoundTripper { return transport{a, next} }

type transport struct {
	clock *API
	next  http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t transport) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if date, err := http.ParseTime(response.Header.Get("Date")); err == nil {
		t.clock.last.Store(&reading{date, time.Now()})
	}
	return response, nil
}

// WrappedRoundTripper lets client-go reach the connections.
func (t transport) WrappedRoundTripper() http.RoundTripper { return t.next }

// Skew returns how far now is ahead of the API server's clock. It is zero if that clock is nil, or if the backdating of
// certificates covers the difference.
func Skew(now time.Time, api func() time.Time) time.Duration {
	if api == nil {
		return 0
	}
	if skew := now.Sub(api()).Round(precision); skew.Abs() >= pki.Backdate {
		return skew
	}
	return 0
}
