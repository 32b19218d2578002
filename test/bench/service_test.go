package main

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/quorate/quorate/test/recorder"
)

// served returns a client's service whose requests take as long as latency says for the second in which they start.
func served(seconds int, latency func(second int) time.Duration) service {
	var requests []recorder.Request
	from := time.Unix(0, 0)
	to := from.Add(time.Duration(seconds) * time.Second)
	for at := from; at.Before(to); {
		end := at.Add(latency(int(at.Unix())))
		requests = append(requests, recorder.Request{Key: strconv.Itoa(len(requests)), Start: at, End: end})
		at = end
	}
	return newService(requests, from, to)
}

func TestService_SlowMember(t *testing.T) {
	slowUntil := func(end int) func(int) time.Duration {
		return func(second int) time.Duration {
			if second < end {
				return 500 * time.Millisecond
			}
			return 10 * time.Millisecond
		}
	}
	healthy := served(10, slowUntil(0))
	for name, tc := range map[string]struct {
		until int
		want  map[string]float64
	}{
		"unharmed": {0, map[string]float64{recoveredAfter: 0, lateRate: 1, lateLatency: 1, degradedFor: 0}},
		// One second of five may still be slow.
		"cured after 30 s": {30, map[string]float64{recoveredAfter: 29, lateRate: 1, degradedFor: 30, longestGap: 0.5}},
		"never cured":      {70, map[string]float64{recoveredAfter: 70, lateRate: 0.02, lateLatency: 50, degradedFor: 70}},
	} {
		after := served(70, slowUntil(tc.until))
		got := after.compared("", healthy)
		maps.Copy(got, after.measured("", healthy.throughput()))
		for figure, want := range tc.want {
			if got[figure] != want {
				t.Errorf("%s%s is %g, want %g", name, figure, got[figure], want)
			}
		}
	}
}

func TestService_OneStuckClientIsNoRecovery(t *testing.T) {
	healthy := served(70, func(int) time.Duration { return 10 * time.Millisecond })
	requests := slices.Clone(healthy.requests)
	for at := healthy.from; at.Before(healthy.to); at = at.Add(slowTimeout) {
		requests = append(requests, recorder.Request{Start: at, End: at.Add(slowTimeout), Err: context.DeadlineExceeded})
	}
	if got := newService(requests, healthy.from, healthy.to).recovered(healthy); got != 70*time.Second {
		t.Errorf("recovered after %s, although one client's requests time out until the end", got)
	}
}

func TestServed_PauseInTheFaultIsNoRecovery(t *testing.T) {
	start := time.Now()
	at := func(second int) time.Time { return start.Add(time.Duration(second) * time.Second) }
	var requests []recorder.Request
	for second := -9; second <= 70; second++ {
		if second <= 0 || second%20 > 12 || second > 42 {
			requests = append(requests, recorder.Request{Key: strconv.Itoa(second), Start: at(second), End: at(second)})
		}
	}
	got := newService(requests, start, at(70)).served(newService(requests, at(-10), start))
	if got != 41*time.Second { // from then on, at least four of every five seconds have a write
		t.Errorf("the throughput is back after %s", got)
	}
}
