package datadir

import "sync/atomic"

// A Pod runs one job, so the counters are those of the process.
var steps, copiedBytes atomic.Int64

// Progress returns a number that grows while this package works, and how many bytes of databases it has written. Only
// finite loops raise the number, so a caller can tell a large database from a read that hangs.
func Progress() (step, bytes int64) {
	bytes = copiedBytes.Load()
	return steps.Load() + bytes, bytes
}

// NoteProgress counts a step of the job that another package has made.
func NoteProgress() { steps.Add(1) }
