package recorder

import (
	"slices"
	"time"
)

// Request is one attempt to write a key.
type Request struct {
	Key, Value string
	Start, End time.Time
	// Err is nil if etcd acknowledged the write, at Revision. A request that failed may still have been applied.
	Err      error
	Revision int64
	// GivenUp marks the last request of a write that was never acknowledged.
	GivenUp bool
}

// Record is what a Writer has done.
type Record struct {
	// Requests are in order, and must not be modified.
	Requests []Request
	// Acknowledged has the value of each acknowledged write, by key.
	Acknowledged map[string]string
	// FirstAcknowledged and LastAcknowledged are zero until a write is acknowledged.
	FirstAcknowledged, LastAcknowledged time.Time
	// Failed counts the requests that failed, and GivenUp the writes.
	Failed, GivenUp int
	// LastFailure is the error of the last request that failed.
	LastFailure error
	// LongestGap is the longest pause between the Writer's start and the end of its last request.
	LongestGap time.Duration
}

// NewRecord summarizes the requests of a Writer that started at the given time.
func NewRecord(started time.Time, requests []Request) Record {
	r := Record{Requests: requests, Acknowledged: make(map[string]string, len(requests))}
	ended := started
	for _, request := range requests {
		ended = request.End
		if request.GivenUp {
			r.GivenUp++
		}
		if request.Err != nil {
			r.Failed, r.LastFailure = r.Failed+1, request.Err
			continue
		}
		if r.FirstAcknowledged.IsZero() {
			r.FirstAcknowledged = request.End
		}
		r.Acknowledged[request.Key], r.LastAcknowledged = request.Value, request.End
	}
	r.LongestGap = r.LongestPause(started, ended).Duration()
	return r
}

// Pause is a time in which no write was acknowledged.
type Pause struct{ From, To time.Time }

// Duration returns the length of the pause.
func (p Pause) Duration() time.Duration { return p.To.Sub(p.From) }

// LongestPause returns the longest pause within a period. The period's start and end count as acknowledgments.
func (r Record) LongestPause(from, to time.Time) Pause {
	longest, last := Pause{from, from}, from
	reach := func(at time.Time) {
		if at.Sub(last) > longest.Duration() {
			longest = Pause{last, at}
		}
		last = at
	}
	for _, request := range r.Requests {
		if request.Err == nil && request.End.After(from) && request.End.Before(to) {
			reach(request.End)
		}
	}
	reach(to)
	return longest
}

// Revisions returns the revision of each acknowledged write, by key.
func (r Record) Revisions() map[string]int64 {
	revisions := map[string]int64{}
	for _, request := range r.Requests {
		if request.Err == nil {
			revisions[request.Key] = request.Revision
		}
	}
	return revisions
}

// Failures counts the failed requests by error message.
func (r Record) Failures() map[string]int {
	failures := map[string]int{}
	for _, request := range r.Requests {
		if request.Err != nil {
			failures[request.Err.Error()]++
		}
	}
	return failures
}

// Lost returns the sorted keys that were acknowledged, but that one of the readings lacks or has with another value
// or revision. Other keys in a reading are ignored, because a write can be applied without being acknowledged.
func Lost[V comparable](acknowledged map[string]V, readings ...map[string]V) []string {
	var lost []string
	for key, want := range acknowledged {
		if slices.ContainsFunc(readings, func(reading map[string]V) bool {
			got, found := reading[key]
			return !found || got != want
		}) {
			lost = append(lost, key)
		}
	}
	slices.Sort(lost)
	return lost
}
