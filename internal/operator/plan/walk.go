package plan

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// class of steps that a rule can forbid.
type class int

const (
	// membership: add, promote, remove, and hand over the leadership for that.
	membership class = 1 << iota
	// creation: start members that do not run.
	creation
	// revival: create the Pod of a voter that has none, or whose containers ended for good.
	revival
	// cleanup: delete what is no longer needed.
	cleanup
	// authority: go on with the rotation of a certificate authority.
	authority
	// leadership: move the leader away from where it may be stopped.
	leadership
)

// everything is the union of all classes.
const everything = membership | creation | revival | cleanup | authority | leadership

// walk is one pass over the rules.
type walk struct {
	c         *state.Cluster
	d         Decision
	rule      string // that looks now
	forbidden class
	ended     bool
	// scheduled is the latest time until which a rule waits on purpose, such as the end of spec.repair.after.
	scheduled time.Time

	// What rules tell the disruption budget, which is made up after all of them and applied before the step
	// (way_budget.go, minAvailable).

	// announce has it protect all voters: one is about to be stopped or removed.
	announce bool
	// promoting has it protect the majority of one voter more: a learner is about to become one.
	promoting bool
	// stopping takes it away: all members are stopped, or are about to be, by the user's wish.
	stopping bool
}

// propose makes the step the decision's, unless an earlier rule has one already or forbade its class.
func (w *walk) propose(c class, s Step, activity, reason string) {
	if w.d.Step != nil || w.forbidden&c != 0 {
		return
	}
	w.d.Step, w.d.Activity, w.d.Reason, w.d.Rule = s, activity, reason, w.rule
	w.spoke()
}

// wait adds something that is waited for. Its reason tells whether a person has to end it; see call.
func (w *walk) wait(reason, message string) {
	w.d.Blocked = append(w.d.Blocked, Blocked{Reason: reason, Message: message})
	w.spoke()
}

// ask adds something that only a person can end: what is wrong, and what ends it, in a sentence each.
func (w *walk) ask(reason, what, do string) {
	w.d.Blocked = append(w.d.Blocked, Blocked{
		Reason: reason, Message: what + ". " + do, Trouble: &reasons.Trouble{Cause: reasons.Of(reason), What: what, Do: do},
	})
	w.spoke()
}

// call tells in short what a person has to do where the reason of a wait does not say that anybody has to.
func (w *walk) call(cause *reasons.Cause, about, do string) {
	w.d.Troubles = append(w.d.Troubles, reasons.Trouble{Cause: cause, About: about, Do: do})
}

// forbid adds something that is waited for, and forbids classes of steps to the rules that follow.
func (w *walk) forbid(classes class, reason, message string) {
	w.forbidden |= classes
	w.wait(reason, message)
}

// pend adds something that goes on in the background.
func (w *walk) pend(reason, message string) {
	w.d.Pending = append(w.d.Pending, Blocked{Reason: reason, Message: message})
	w.spoke()
}

func (w *walk) ensure(s Step) {
	w.d.Ensures = append(w.d.Ensures, s)
	w.spoke()
}

// spoke notes that the rule that looks now had something to say.
func (w *walk) spoke() {
	if n := len(w.d.Rules); n == 0 || w.d.Rules[n-1] != w.rule {
		w.d.Rules = append(w.d.Rules, w.rule)
	}
}

// wakeAfter asks to look again after d at the latest.
func (w *walk) wakeAfter(d time.Duration) {
	if w.d.Wake == 0 || d < w.d.Wake {
		w.d.Wake = d
	}
}

// waitUntil says that a rule will act by itself at that time. The lack of progress until then is no stall.
func (w *walk) waitUntil(t time.Time) {
	w.wakeAfter(t.Sub(w.c.Now))
	if t.After(w.scheduled) {
		w.scheduled = t
	}
}

// learnerPoll is how often a learner that catches up is looked at: no event says that it is in sync.
const learnerPoll = 500 * time.Millisecond

func (w *walk) end() { w.ended = true }

func hasReason(blocked []Blocked, reason string) bool {
	return slices.ContainsFunc(blocked, func(b Blocked) bool { return b.Reason == reason })
}

// project asks whether the change leaves a proven majority behind.
func (w *walk) project(kind quorum.Kind, id uint64) quorum.Verdict {
	return quorum.Project(QuorumMembers(w.c), quorum.Change{Kind: kind, Member: id})
}
