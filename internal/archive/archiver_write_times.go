package archive

import (
	"sync"
	"time"
)

// reading is what a majority of the cluster said of its revision, and when it was asked.
type reading struct {
	cluster      uint64
	revision     int64
	began, ended time.Time
}

// witness bounds the times at which revisions were written: etcd records none, and a watch can bring them late. What
// was acknowledged before a question began is at most the answer, and what lies above the answer came after that.
type witness struct {
	mu      sync.Mutex
	cluster uint64
	last    int64     // the last revision that was written down
	since   time.Time // the cluster had nothing newer then
	above   []reading // that tell of newer revisions
}

// begin goes on behind a revision. Since is a time at which it was the newest, as far as that is known.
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

// skip goes on behind a later revision of the same history.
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

// reach drops what tells nothing of revisions after this one, but the latest time.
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

// written takes the next revision, which came just now, and tells between which times it was written.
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

// complete is the latest time up to which all that was written is known.
func (w *witness) complete() time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.since
}
