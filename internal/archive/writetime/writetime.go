// Package writetime bounds the times at which revisions were written, from the revisions that a cluster reports.
package writetime

import (
	"sync"
	"time"
)

// Reading is the revision that a majority of the cluster reported, and when it was requested.
type Reading struct {
	Cluster      uint64
	Revision     int64
	Began, Ended time.Time
}

// Witness bounds the times at which revisions were written, because etcd records none and a watch can deliver them
// late. A revision that was acknowledged before a request began is at most the revision in the response, and any higher
// revision was written after that.
type Witness struct {
	mu      sync.Mutex
	cluster uint64
	last    int64     // the last recorded revision
	since   time.Time // the cluster had nothing newer then
	above   []Reading // readings of revisions after last
}

// Begin continues after a revision. Since is a time at which that revision was the newest, as far as is known.
func (w *Witness) Begin(cluster uint64, last int64, since time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cluster != cluster {
		w.above = nil
	} else if w.last == last && w.since.After(since) {
		since = w.since
	}
	w.cluster, w.last, w.since = cluster, last, since
	w.advanceTo(last)
}

// Skip continues after a later revision of the same lineage.
func (w *Witness) Skip(last int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.advanceTo(last)
}

// Observe takes a reading. One from another cluster is ignored.
func (w *Witness) Observe(a Reading) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if a.Cluster == w.cluster {
		w.above = append(w.above, a)
		w.advanceTo(w.last)
	}
}

// advanceTo sets the last revision. It drops the readings up to that revision, and keeps only their latest time.
func (w *Witness) advanceTo(last int64) {
	w.last = last
	left := w.above[:0]
	for _, a := range w.above {
		switch {
		case a.Revision > last:
			left = append(left, a)
		case a.Began.After(w.since):
			w.since = a.Began
		}
	}
	w.above = left
}

// BoundWriteTime takes the revision that just arrived, and returns the bounds on when it was written.
func (w *Witness) BoundWriteTime(revision int64, came time.Time) (after, by time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	after, by = w.since, came
	for _, a := range w.above {
		if a.Revision >= revision && a.Ended.Before(by) {
			by = a.Ended
		}
	}
	w.advanceTo(revision)
	return after, by
}

// CompleteUntil is the latest time up to which all writes are known.
func (w *Witness) CompleteUntil() time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.since
}

// Jumps detects that a clock was set, by comparing it with a monotonic one.
type Jumps struct{ date, monotonic time.Time }

// Forward returns how far the clock was set forward since the last call.
func (j *Jumps) Forward(date, monotonic time.Time) (jump time.Duration) {
	if !j.date.IsZero() {
		jump = date.Sub(j.date) - monotonic.Sub(j.monotonic)
	}
	j.date, j.monotonic = date.Round(0), monotonic
	return jump
}
