package state

import "time"

// StopMargin is how long before the deadline a source must be told to stop. The kubelet takes two seconds to kill it,
// and the clock of whoever stops it may be three seconds off.
const StopMargin = 5 * time.Second

// CopyTime estimates the time from the fence until the status asks to stop the source. It allows for a copy that is
// slower than the trial, and for the kubelet to report it.
func (t *Trial) CopyTime() time.Duration { return (t.Took*3/2 + 2*time.Second).Round(time.Second) }

// MayStop reports whether a source may be stopped with this much of maxPause left. While the source is fenced, the time
// left is that until the deadline. Before the fence, it is maxPause minus the copy time.
func MayStop(left, margin time.Duration) bool { return left > margin }

// AmplePause is a maxPause that a takeover fits into with room to spare.
func AmplePause(copyTime, margin time.Duration) time.Duration {
	return (2 * (copyTime + margin)).Round(time.Second)
}
