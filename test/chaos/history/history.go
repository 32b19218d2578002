// Package history records everything that happened in one scenario as plain data. It is the only input to the
// verdict and the picture. Times are relative to the start of the scenario.
package history

import (
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/model"
)

// History is the record of one scenario.
type History struct {
	Name     string
	Length   time.Duration
	Chapters []Chapter
	Steps    []Step
	Faults   []Fault
	Looks    []Look
	Acts     []Act
	// Idle are the times in which the clients sent nothing, in order.
	Idle []Span `json:",omitempty"`
	// Crashes are the panics and crashes of the operator.
	Crashes []Act
	// WrongVoters are the times at which raft on a member did not count the listed voters.
	WrongVoters []Act `json:",omitempty"`
	// Usages are read after each step of a long life.
	Usages []Usage `json:",omitempty"`
	// Unfinished says why the scenario did not reach its end.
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
	// Preloaded is how many revisions wrote other keys before the clients began.
	Preloaded int64 `json:",omitempty"`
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

// Step is a step of the scenario, from the request until the cluster was whole again.
type Step struct {
	Span
	Name string
	// StopsAll says that the user asked for a time without members.
	StopsAll bool
}

// Usage is what the operator used while so many members served.
type Usage struct {
	At      time.Duration
	Members int
	// Heap and Resident are in bytes. Started is the Unix time at which the process started.
	Goroutines, Heap, Resident, Started float64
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
	// Deadline is set for a fault that no one heals. It is how long the operator has to repair the cluster or to name an
	// action. The span of such a fault ends when the outcome is known.
	Deadline time.Duration
	// Remedy is what the administrator was asked to do about such a fault, if anything.
	Remedy *Remedy
	// Slow is the cause, if such a fault only slows its member. Avoided is when the operator had named that cause and
	// routed around the member; zero if it did not by the deadline.
	Slow    string
	Avoided time.Duration
	// Status is the cluster's status at the end of such a fault.
	Status string
}

// RemedyTime is how long a cluster may take to become whole after the administrator has acted.
const RemedyTime = 4 * time.Minute

// Remedy is an action that the status named, and what the administrator made of it.
type Remedy struct {
	At time.Duration
	// Advice is the text of the status.
	Advice string
	// Done is what the administrator did. It is empty if the advice named nothing that could be done.
	Done string
	// Error is why the action failed.
	Error string
}

// Act is a step that the operator has logged.
type Act struct {
	At   time.Duration
	What string
}
