package state

import "time"

// StopMargin is how long before a takeover's deadline the source etcd must be told to shut down. The kubelet takes two
// seconds to kill it, and the clock of the machine that stops it may be three seconds off.
const StopMargin = 5 * time.Second

// EstimatedCopyTime estimates the time from when a takeover stops the source etcd's writes until the status asks to
// shut that etcd down. It allows for a copy that is slower than the trial, and for the kubelet to report it.
func (t *TrialCopy) EstimatedCopyTime() time.Duration {
	return (t.Took*3/2 + 2*time.Second).Round(time.Second)
}

// HasTimeToStopSource reports whether the etcd that is being taken over may still be shut down, with this much of
// spec.adopt.maxPause left. While its writes are stopped, left is the time until the deadline. Before that, left is
// maxPause minus the copy time.
func HasTimeToStopSource(left, margin time.Duration) bool { return left > margin }

// RecommendedMaxPause is a maxPause that a takeover fits into with room to spare.
func RecommendedMaxPause(copyTime, margin time.Duration) time.Duration {
	return (2 * (copyTime + margin)).Round(time.Second)
}
