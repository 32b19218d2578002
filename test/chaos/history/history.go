// Package history is all that happened in the life of one cluster, as plain data. The verdict and the picture need
// nothing else. Times count from the beginning of the life.
package history

import (
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/model"
)

// History is the record of one life.
type History struct {
	Name     string
	Length   time.Duration
	Chapters []Chapter
	Steps    []Step
	Faults   []Fault
	Looks    []Look
	Acts     []Act
	// Unfinished says why the life did not reach its end.
	Unfinished string
}

// Span is a stretch of time.
type Span struct{ From, To time.Duration }

// Length of the span.
func (s Span) Length() time.Duration { return s.To - s.From }

// Overlaps reports whether both spans share a moment.
func (s Span) Overlaps(other Span) bool { return s.From <= other.To && other.From <= s.To }

// Chapter is a time in which clients work and revisions follow one another. A restore begins a new chapter.
type Chapter struct {
	Span
	// Restore is nil in the first chapter.
	Restore  *Restore
	Calls    []Call
	Watches  []model.WatchOperation
	Memories []Memory
}

// Restore is what a cluster held when it came back from its archive.
type Restore struct {
	// Disaster is when the archiver stopped. Interval is the setting of the archive.
	Disaster, Interval time.Duration
	Revision           int64
	Keys               []model.KeyValue
}

// Call is a request with its answer.
type Call struct {
	Span
	Client int
	// Stream changes after each write without an answer, because that write may still be on its way.
	Stream  int
	Request model.EtcdRequest
	Answer  model.MaybeEtcdResponse
}

// Answered reports whether the client got an answer.
func (c Call) Answered() bool { return c.Answer.Error == "" }

// Acknowledged reports whether the call is a write with an answer.
func (c Call) Acknowledged() bool { return c.Answered() && !c.Request.IsRead() }

// Memory is all that a member remembers at the end of a chapter.
type Memory struct {
	Member string
	Hash   uint32
	Events []model.PersistedEvent
}

// Step is a step of the life, from the request until the cluster was whole again.
type Step struct {
	Span
	Name string
	// StopsAll says that the user asked for a time without members.
	StopsAll bool
}

// Fault is something that was made to go wrong.
type Fault struct {
	Span
	Kind string
	// Members that it hit.
	Members []string
	Note    string
	// Missed says why the fault could not be caused.
	Missed string
}

// Act is a step that the operator has logged.
type Act struct {
	At   time.Duration
	What string
}
