package main

import (
	"math"
	"slices"
	"time"

	"github.com/quorate/quorate/test/recorder"
)

// The figures of a client. Each name follows the name of the operation and the client's route.
const (
	writesDone     = ": writes acknowledged"
	writesRepeated = ": attempts repeated"
	writesFailed   = ": writes failed"
	longestGap     = ": longest gap, seconds"
	degradedFor    = ": degraded service, seconds"
)

func clientFigures() []string {
	return []string{writesDone, writesRepeated, writesFailed, longestGap, degradedFor}
}

// service is what clients got within a period.
type service struct {
	// requests are ordered by their end.
	requests []recorder.Request
	from, to time.Time
}

func newService(requests []recorder.Request, from, to time.Time) service {
	requests = slices.DeleteFunc(slices.Clone(requests), func(r recorder.Request) bool {
		return !r.End.After(from) || r.End.After(to)
	})
	slices.SortFunc(requests, func(a, b recorder.Request) int { return a.End.Compare(b.End) })
	return service{requests, from, to}
}

func (s service) within(from, to time.Time) service { return newService(s.requests, from, to) }

// throughput is the number of acknowledged writes per second.
func (s service) throughput() float64 {
	return float64(len(recorder.NewRecord(s.from, s.requests).Acknowledged)) / s.to.Sub(s.from).Seconds()
}

// p99 is the latency of all requests, including failed ones, in seconds. Without a request, it is the whole period.
func (s service) p99() float64 {
	if len(s.requests) == 0 {
		return s.to.Sub(s.from).Seconds()
	}
	var latencies []float64
	for _, r := range s.requests {
		latencies = append(latencies, r.End.Sub(r.Start).Seconds())
	}
	slices.Sort(latencies)
	return latencies[int(math.Ceil(0.99*float64(len(latencies))))-1]
}

// degraded counts the whole seconds with less than servedShare of the healthy throughput.
func (s service) degraded(healthy float64) (seconds float64) {
	for from := s.from; !from.Add(time.Second).After(s.to); from = from.Add(time.Second) {
		if s.within(from, from.Add(time.Second)).throughput() < servedShare*healthy {
			seconds++
		}
	}
	return seconds
}

// measured returns the figures by name. The time since the last acknowledgment counts as a pause.
func (s service) measured(name string, healthy float64) map[string]float64 {
	r := recorder.NewRecord(s.from, s.requests)
	return map[string]float64{
		name + writesDone:     float64(len(r.Acknowledged)),
		name + writesRepeated: float64(r.Failed),
		name + writesFailed:   float64(r.GivenUp),
		name + longestGap:     r.LongestPause(s.from, s.to).Duration().Seconds(),
		name + degradedFor:    s.degraded(healthy),
	}
}
