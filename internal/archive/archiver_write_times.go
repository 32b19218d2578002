package archive

import (
	"sync"
	"time"
)

// reading is the revision that a majority of the cluster reported, and when it was requested.
type reading struct {
	cluster      uint64
	revision     int64
	began, ended time.Time
}

// witness bounds the times at which revisions were written, because etcd records none and a watch can deliver them
// late. A revision that was acknowledged before a request began is at most the response, and any higher revision was
// written after that.
type witness struct {
	mu      sync.Mutex
	cluster uint64
	last    int64     // the last recorded revision
	since   time.Time // the cluster had nothing newer then
	above   []reading // that refer to newer revisions
}

// begin continues after a revision. Since is a time at which that revision was the newest, as far as is known.
func (w *witness) begin(cluster uint64, last int64, since time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cluster != cluster {
		w.above = nil
	} else if w.last == last && w.since.After(since) {
		since = w.since
	}
	w.cluster, w.last, w.since = cluster, last, since
	w.reach(last)
}

// skip continues after a later revision of the same history.
func (w *witness) skip(last int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reach(last)
}

func (w *witness) heard(a reading) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if a.cluster == w.cluster {
		w.above = append(w.above, a)
		w.reach(w.last)
	}
}

// reach drops the entries that say nothing about later revisions, except for the latest time.
func (w *witness) reach(last int64) {
	w.last = last
	left := w.above[:0]
	for _, a := range w.above {
		switch {
		case a.revision > last:
			left = append(left, a)
		case a.began.After(w.since):
			w.since = a.began
		}
	}
	w.above = left
}

// written takes the revision that just arrived, and returns the bounds on when it was written.
func (w *witness) written(revision int64, came time.Time) (after, by time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	after, by = w.since, came
	for _, a := range w.above {
		if a.revision >= revision && a.ended.Before(by) {
			by = a.ended
		}
	}
	w.reach(revision)
	return after, by
}

// complete is the latest time up to which all writes are known.
func (w *witness) complete() time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.since
}
