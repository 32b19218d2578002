package archiver

import (
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
)

// maxInterruption is how long the watch may be down before archiving counts as blocked. A restart of a member or an
// election ends it for less than that, and it then catches up.
const maxInterruption = 30 * time.Second

// task is something that the archiver does concurrently with its other tasks. The most important comes first.
type task int

const (
	uploading task = iota
	uploadingCopy
	watching
	copying
	tasks
)

// problem is the last error of a task, and since when the task has been failing.
type problem struct {
	err   error
	since time.Time
}

// noteResult records the result of a task. Only a success of the same task clears an error.
func (a *Archiver) noteResult(t task, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	p := &a.problems[t]
	if p.err == nil {
		p.since = time.Now()
	}
	if err != nil && (p.err == nil || p.err.Error() != err.Error()) {
		a.Log.Warn("waiting", "for", err)
	}
	p.err = err
}

// State returns the current progress. It is safe for concurrent use.
func (a *Archiver) State() report.State {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := a.state
	for t := range tasks {
		if p := a.problems[t]; p.err != nil {
			s.Problem, s.Fault = p.err.Error(), archive.FaultOf(p.err)
			s.Blocked = t == uploading || t == uploadingCopy || (t == watching && time.Since(p.since) > maxInterruption)
			break
		}
	}
	return s
}

func (a *Archiver) updateState(change func(*report.State)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change(&a.state)
}
