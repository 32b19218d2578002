package plan

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// class of steps that a rule can forbid.
type class = reasons.Class

const (
	// membership: add, promote or remove a member, and transfer leadership for that.
	membership class = 1 << iota
	// creation: start members that do not run.
	creation
	// revival: create the Pod of a voter that has none, or whose containers have terminated permanently.
	revival
	// cleanup: delete what is no longer needed.
	cleanup
	// caRotation: continue the rotation of a CA.
	caRotation
	// leadership: transfer leadership away from a member that may be stopped.
	leadership
)

// everything is the union of all classes.
const everything = membership | creation | revival | cleanup | caRotation | leadership

// planner is one pass over the rules.
type planner struct {
	c         *state.Cluster
	d         Decision
	rule      string // the rule being evaluated
	forbidden class
	ended     bool
	// scheduled is the latest time until which a rule waits on purpose, such as the end of spec.repair.after.
	scheduled time.Time
	// storedLatch is the latch as it was observed. The one in c also has what an ensure is about to record.
	storedLatch *state.Latch
	// background are the decisions of inBackground. finish adds them to d.
	background []Decision

	// The following fields are the rules' input to the PDB, which is computed after all rules and applied before the
	// step (pdb_actions.go, minAvailable).

	// announce makes it protect all voters, because one is about to be stopped or removed.
	announce bool
	// promoting makes it protect the majority of one more voter, because a learner is about to be promoted.
	promoting bool
	// stopping removes it, because the user asked for all members to be stopped.
	stopping bool
}

// propose sets the decision's step, unless an earlier rule has set one or has forbidden its class.
func (w *planner) propose(c class, s steps.Step, activity, reason string) {
	if w.d.Step != nil || w.forbidden&c != 0 {
		return
	}
	w.d.Step, w.d.Activity, w.d.Reason, w.d.Rule = s, activity, reason, w.rule
	w.recordRule()
}

// report adds a problem to the decision, and forbids what it blocks to later rules.
func (w *planner) report(p reasons.Problem) {
	w.d.add(p)
	w.hold(p.Blocks)
	if p.Kind != reasons.KindWarning {
		w.recordRule()
	}
}

// hold forbids classes of steps to later rules. Call it only if another rule reports why.
func (w *planner) hold(classes class) { w.forbidden |= classes }

// waitsFor reports whether a blocker with this reason has been reported.
func (w *planner) waitsFor(reason string) bool { return w.d.Problems.Blockers().Find(reason) != nil }

// idle reports whether the rules so far have nothing to do and nothing to wait for.
func (w *planner) idle() bool { return w.d.Step == nil && len(w.d.Problems.Blockers()) == 0 }

func (w *planner) ensure(s steps.Step) {
	w.d.Ensures = append(w.d.Ensures, s)
	w.recordRule()
}

// recordRule records that the current rule contributed to the decision.
func (w *planner) recordRule() {
	if n := len(w.d.Rules); n == 0 || w.d.Rules[n-1] != w.rule {
		w.d.Rules = append(w.d.Rules, w.rule)
	}
}

// wakeAfter requests another reconcile after d at the latest.
func (w *planner) wakeAfter(d time.Duration) {
	if w.d.Wake == 0 || d < w.d.Wake {
		w.d.Wake = d
	}
}

// waitUntil says that a rule will act by itself at that time. The lack of progress until then is no stall.
func (w *planner) waitUntil(t time.Time) {
	w.wakeAfter(t.Sub(w.c.Now))
	if t.After(w.scheduled) {
		w.scheduled = t
	}
}

// learnerPoll is how often a learner is checked while it catches up. No event signals that it is in sync.
const learnerPoll = 500 * time.Millisecond

func (w *planner) end() { w.ended = true }

// project asks whether the change leaves a proven majority behind.
func (w *planner) project(kind quorum.Kind, id uint64) quorum.Verdict {
	return quorum.Project(QuorumMembers(w.c), quorum.Change{Kind: kind, Member: id})
}
