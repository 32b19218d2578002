// Package usage holds readings of a member's metrics as plain data, so that pure code can judge them.
package usage

import "time"

// Load is one reading of a member's counters. Only the difference between two readings of one process means anything.
type Load struct {
	// At is when the reading began.
	At time.Time
	// Process is the start time of the process.
	Process float64
	// Fsyncs of the write-ahead log.
	Fsyncs Timings
	// Requests counts the calls for keys, leases, watches, locks and elections. Open counts those that have not ended.
	Requests, Open float64
	// Received and Sent are the bytes from and to its peers.
	Received, Sent float64
	// CPU is the CPU time that the process has used.
	CPU time.Duration
	// Busy reports whether a defragmentation or a snapshot is running.
	Busy bool
}

// Timings are the number of operations, and the seconds that they took together.
type Timings struct{ Count, Seconds float64 }

// MeanSince returns the mean time of the operations after an earlier reading; zero if there were none.
func (t Timings) MeanSince(before Timings) time.Duration {
	return time.Duration(float64(time.Second) * (t.Seconds - before.Seconds) / max(t.Count-before.Count, 1))
}
