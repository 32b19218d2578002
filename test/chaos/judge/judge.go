// Package judge reports which guarantees a history violates. It needs no cluster.
package judge

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/test/chaos/history"
)

// Kind names the promise that a finding breaks.
type Kind string

// The kinds of findings.
const (
	Lost       Kind = "LOST"       // an answer does not fit what the cluster remembers
	Nobody     Kind = "NOBODY"     // no client made a revision
	Stale      Kind = "STALE"      // a client saw less than another client before
	Backwards  Kind = "BACKWARDS"  // a client saw less than it had seen itself
	Different  Kind = "DIFFERENT"  // members differ in history or hash
	Invalid    Kind = "INVALID"    // etcd's validators refuse the history
	BadRestore Kind = "RESTORE"    // a restore lost too much, or made a state that never was
	Quorum     Kind = "QUORUM"     // a voter was stopped that the majority needed
	Untrue     Kind = "UNTRUE"     // a condition contradicted etcd for too long
	Stuck      Kind = "STUCK"      // a fault was neither repaired nor reported with an action that works
	Crash      Kind = "CRASH"      // the operator panicked or crashed
	Voters     Kind = "VOTERS"     // raft on a member did not count the listed voters
	Loop       Kind = "LOOP"       // the operator kept repeating a step
	Leak       Kind = "LEAK"       // the operator's memory or goroutines grew
	Unfinished Kind = "UNFINISHED" // the scenario did not reach its end
)

// Finding is a broken promise.
type Finding struct {
	Kind Kind
	At   time.Duration
	Text string
	// Timed is set if an overloaded machine could explain the finding. It fails a run too, but a test may be retried.
	Timed bool
}

func (f Finding) String() string {
	return fmt.Sprintf("%s at %.1f s: %.1000s", f.Kind, f.At.Seconds(), f.Text)
}

// Verdict is what the judge found, and how much it looked at.
type Verdict struct {
	// Findings are in the order of time.
	Findings []Finding
	// Unanswered counts writes without an answer. Happened counts those of them that took place.
	Calls, Acknowledged, Unanswered, Happened, Events int
	// LongestUntrue is the longest time for which a condition contradicted etcd while an operator ran.
	LongestUntrue time.Duration
	Restores      []Loss
	// Outcomes are those of the faults that no one healed.
	Outcomes []Outcome
	// Usages describe what the operator used during a long life.
	Usages []string

	chapters []*chapter
}

// Has reports whether there is a finding of that kind.
func (v *Verdict) Has(kind Kind) bool {
	return slices.ContainsFunc(v.Findings, func(f Finding) bool { return f.Kind == kind })
}

// FirstOfEachKind are the findings worth reading: one loss brings hundreds of others. A timed finding does not hide one
// that is certain.
func (v *Verdict) FirstOfEachKind() []Finding {
	var first []Finding
	for _, f := range v.Findings {
		if !slices.ContainsFunc(first, func(o Finding) bool { return o.Kind == f.Kind && o.Timed == f.Timed }) {
			first = append(first, f)
		}
	}
	return first
}

func (v *Verdict) find(kind Kind, at time.Duration, format string, args ...any) {
	v.Findings = append(v.Findings, Finding{Kind: kind, At: at, Text: fmt.Sprintf(format, args...)})
}

// suspect adds a timed finding.
func (v *Verdict) suspect(kind Kind, at time.Duration, format string, args ...any) {
	v.Findings = append(v.Findings, Finding{Kind: kind, At: at, Text: fmt.Sprintf(format, args...), Timed: true})
}

// Judge checks all promises.
func Judge(h *history.History) *Verdict {
	v := &Verdict{}
	for _, recorded := range h.Chapters {
		v.count(recorded)
		c := v.open(recorded)
		if c == nil {
			break
		}
		v.chapters = append(v.chapters, c)
		v.settle(c)
		v.checkOrder(c)
		v.validate(c)
	}
	v.checkConditions(h)
	v.checkQuorum(h)
	v.checkUnhealed(h)
	v.checkUsage(h)
	v.checkLoops(h)
	for _, wrong := range h.WrongVoters {
		v.find(Voters, wrong.At, "%s", wrong.What)
	}
	for _, crash := range h.Crashes {
		v.find(Crash, crash.At, "%s", crash.What)
	}
	switch {
	case h.Unfinished != "":
		v.find(Unfinished, h.Length, "%s", h.Unfinished)
	case v.Acknowledged == 0 || v.Events == 0:
		v.find(Unfinished, h.Length, "no write was acknowledged and watched, so nothing is proven")
	}
	slices.SortStableFunc(v.Findings, func(a, b Finding) int { return cmp.Compare(a.At, b.At) })
	return v
}

func (v *Verdict) count(c history.Chapter) {
	v.Calls += len(c.Calls)
	v.Acknowledged += len(c.Acknowledgements())
	for _, watch := range c.Watches {
		for _, answer := range watch.Responses {
			v.Events += len(answer.Events)
		}
	}
}
