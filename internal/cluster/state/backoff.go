package state

import "time"

const (
	// longestBackoff limits the wait between two attempts.
	longestBackoff = 24 * time.Hour
	// backoffMemory is the time without an attempt after which the count starts over.
	backoffMemory = 3 * longestBackoff
)

// Backoff is the stored record of a disruptive step that the operator may repeat by itself. The zero value means that
// the step was never taken.
//
// Invariant: an attempt is recorded before it is made, so that a restart of the operator shortens no wait.
type Backoff struct {
	// At is the time of the last attempt, and Count the number of attempts in a row.
	At    time.Time
	Count int
	// Target identifies the object that the last attempt was to remove, such as a Pod's UID. While that object exists, the
	// attempt has not taken effect. Target may be empty.
	Target string
}

// DueAt returns when the next attempt is due. The wait after the first attempt is the parameter first, and grows
// fourfold with each attempt.
func (b Backoff) DueAt(first time.Duration) time.Time {
	wait := first
	for n := 1; n < b.Count && wait < longestBackoff; n++ {
		wait *= 4
	}
	return b.At.Add(min(wait, longestBackoff))
}

// Allows reports whether an attempt on the target may be made now: its wait is over, or it only completes the recorded
// attempt on the same target.
func (b Backoff) Allows(now time.Time, first time.Duration, target string) bool {
	return b.Targets(target) || !now.Before(b.DueAt(first))
}

// Targets reports whether the last attempt was on this target.
func (b Backoff) Targets(target string) bool { return target != "" && b.Target == target }

// Next returns the record of an attempt that is about to be made.
func (b Backoff) Next(now time.Time, target string) Backoff {
	next := Backoff{At: now, Count: b.Count + 1, Target: target}
	switch {
	case now.Sub(b.At) >= backoffMemory:
		next.Count = 1
	case b.Targets(target):
		next.Count = b.Count
	}
	return next
}

// WithLongestWait returns the record with the longest wait, for an attempt that was harmful or did not help.
func (b Backoff) WithLongestWait(first time.Duration) Backoff {
	for b.DueAt(first).Sub(b.At) < longestBackoff {
		b.Count++
	}
	return b
}

// Defragmentations returns the record of the member's defragmentations, from its volume or, without one, its Pod.
func (m Member) Defragmentations() Backoff {
	switch {
	case m.Volume != nil:
		return m.Volume.DefragmentationRestart
	case m.Pod != nil:
		return m.Pod.Defragmentations
	default:
		return Backoff{}
	}
}
