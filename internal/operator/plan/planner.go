package plan

import (
	"reflect"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// class is a set of kinds of steps that a rule can forbid.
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

// planner is one pass over the rules. Rules read the cluster from it, and add to the decision through its methods.
type planner struct {
	// c is a copy of the observation. Its latch also has what an ensure of this decision is about to record.
	c *state.Cluster
	// StoredLatch is the latch as it was observed.
	StoredLatch *state.Latch
	// Signals become part of the decision.
	Signals Signals
	// PDB is the rules' input to the PodDisruptionBudget, which is computed after them and applied before the step.
	PDB PDBNeeds
	// FenceAttended means that the takeover's own rule has ended the evaluation, and so enforces spec.adopt.maxPause.
	FenceAttended bool

	d         Decision
	rule      string // the rule being evaluated
	forbidden class
	ended     bool
	// excused is the latest time until which a rule waits on purpose, such as the end of spec.repair.after.
	excused time.Time
	// background are the decisions of inBackground.
	background []Decision
}

// PDBNeeds say how the PodDisruptionBudget must differ from the majority of the voters.
type PDBNeeds struct {
	// ProtectAll makes it protect all voters, because one is about to be stopped or removed.
	ProtectAll bool
	// Promoting makes it protect the majority of one more voter, because a learner is about to be promoted.
	Promoting bool
	// Remove removes it, because the user asked for all members to be stopped.
	Remove bool
}

// newPlanner begins a pass. It leaves the observation unchanged.
func newPlanner(c *state.Cluster) *planner {
	considered := *c
	considered.Differences = map[state.Comparison]state.Difference{}
	return &planner{c: &considered, StoredLatch: c.Latch}
}

// evaluate runs a rule, and attributes what it adds to the name.
func (w *planner) evaluate(name string, rule func(*planner)) {
	w.rule = name
	rule(w)
}

// runCheck runs a function that only reports. It gets no planner, so it can neither propose a step nor forbid one.
func (w *planner) runCheck(check func(*state.Cluster, reporter)) {
	check(w.c, func(p reasons.Problem) { w.d.Problems = append(w.d.Problems, p) })
}

// decision returns the result of the pass.
func (w *planner) decision() Decision {
	if again := w.c.Etcd.ListenAgain; again > 0 {
		w.wakeAfter(again)
	}
	if blockers := w.blockers(); w.d.Step == nil && len(blockers) > 0 {
		w.d.Activity = blockers[0].Reason
	}
	w.d.Signals = w.Signals
	return w.d
}

// propose sets the decision's step, unless an earlier rule has set one or has forbidden its class.
func (w *planner) propose(c class, s steps.Step, activity, reason string) {
	if w.d.Step != nil || w.forbidden&c != 0 {
		return
	}
	w.d.Step, w.d.Activity, w.d.Reason, w.d.Rule = s, activity, reason, w.rule
	w.recordRule()
}

// step returns the step that has been proposed so far; nil if there is none.
func (w *planner) step() steps.Step { return w.d.Step }

// activity returns the reason under which that step is reported.
func (w *planner) activity() string { return w.d.Activity }

// withdrawStep takes that step back, so that the rule can propose one that overtakes it.
func (w *planner) withdrawStep() { w.d.Step = nil }

// report adds a problem to the decision, and forbids what it blocks to later rules.
func (w *planner) report(p reasons.Problem) {
	w.d.Problems = append(w.d.Problems, p)
	w.hold(p.Blocks)
	w.recordRule()
}

// hold forbids classes of steps to later rules. Call it only if another rule reports why.
func (w *planner) hold(classes class) { w.forbidden |= classes }

// forbids reports whether an earlier rule has forbidden any of the classes.
func (w *planner) forbids(classes class) bool { return w.forbidden&classes != 0 }

// blockers returns what the rules so far wait for.
func (w *planner) blockers() reasons.Problems { return w.d.Problems.Blockers() }

// hasNotes reports whether a note has been reported.
func (w *planner) hasNotes() bool { return len(w.d.Problems.Notes()) > 0 }

// waitsFor reports whether a blocker with this reason has been reported.
func (w *planner) waitsFor(reason string) bool { return w.blockers().Find(reason) != nil }

// idle reports whether the rules so far have nothing to do and nothing to wait for.
func (w *planner) idle() bool { return w.d.Step == nil && len(w.blockers()) == 0 }

// ensure adds a harmless step, which runs before the decision's step and which no rule can forbid.
func (w *planner) ensure(s steps.Step) {
	w.d.Ensures = append(w.d.Ensures, s)
	w.recordRule()
}

// ensureOnly is ensure, but replaces earlier ensures of the same type.
func (w *planner) ensureOnly(s steps.Step) {
	w.d.Ensures = slices.DeleteFunc(w.d.Ensures, sameType(s))
	w.ensure(s)
}

// ensures reports whether the decision has an ensure of the same type as s.
func (w *planner) ensures(s steps.Step) bool { return slices.ContainsFunc(w.d.Ensures, sameType(s)) }

func sameType(s steps.Step) func(steps.Step) bool {
	return func(other steps.Step) bool { return reflect.TypeOf(other) == reflect.TypeOf(s) }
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

// waitUntil says that a rule will act by itself at that time.
func (w *planner) waitUntil(t time.Time) {
	w.wakeAfter(t.Sub(w.c.Now))
	w.excuseUntil(t)
}

// excuseUntil says that a lack of progress until that time is no stall.
func (w *planner) excuseUntil(t time.Time) {
	if t.After(w.excused) {
		w.excused = t
	}
}

// excusedUntil returns the latest such time.
func (w *planner) excusedUntil() time.Time { return w.excused }

// learnerPoll is how often a rule checks on something that no event signals, such as a learner that catches up.
const learnerPoll = 500 * time.Millisecond

// end skips all later rules, except those that always run.
func (w *planner) end() { w.ended = true }

// hasEnded reports whether a rule has called End.
func (w *planner) hasEnded() bool { return w.ended }

// frozen reports whether a rule has called End and forbidden everything.
func (w *planner) frozen() bool { return w.ended && w.forbidden == everything }
