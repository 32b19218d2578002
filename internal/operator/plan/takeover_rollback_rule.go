package plan

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// rollBack returns to the source after the switch: the members stop, the source responds with its fence, the cluster is
// given up, and the fence is lifted. Until it is given up, removing spec.adopt.rollBack starts the members again.
// Invariant: the source and the cluster never both accept writes. The fence is lifted only when no member has a Pod,
// and the record says that none ever starts again.
func rollBack(w *planner) {
	c := w.c
	if !c.RollingBack() {
		return
	}
	defer w.end()
	w.stopping = true
	r := c.Takeover()
	switch t := r.Takeover; {
	case w.stopForRollBack():
	case t.Resumed:
		w.deleteHolder()
		w.report(reasons.RolledBack.With(fmt.Sprint(t.Copy.Revision)).Blocking(everything))
	default:
		w.resumeSource(r)
	}
}

// stopForRollBack stops all members at once, and reports whether one still has a Pod. Their volumes are kept.
func (w *planner) stopForRollBack() bool {
	const why = "the cluster returns to the source"
	var waiting []string
	hint := reasons.NoAction
	for _, p := range w.c.Pods() {
		if !p.Terminating || nodeFenced(w.c, p.Node) && !p.Forced {
			w.propose(unconditional, steps.DeletePod{Name: p.Name, UID: p.UID, Why: why, Force: p.Terminating},
				v1alpha1.ReasonRollingBack, why)
		}
		waiting, hint = append(waiting, p.Name+onNode(w.c, p.Node)), cmp.Or(hint, ifOff(w.c, p.Node))
	}
	for _, o := range w.c.Leftovers.Foreign {
		if o.Kind == "Pod" { // it may be a member of a deleted predecessor
			waiting = append(waiting, o.String())
		}
	}
	if len(waiting) > 0 {
		w.report(reasons.Wait(v1alpha1.ReasonRollingBack, "the members are stopping: "+abbreviate(waiting)).Suggest(hint).
			Blocking(everything))
	}
	return len(waiting) > 0
}

// resumeSource waits for the source, and lifts its fence.
func (w *planner) resumeSource(r *state.Recovery) {
	t, source := r.Takeover, sourceOf(w.c)
	w.wakeAfter(sourcePoll)
	switch a := source.Answer; {
	case a == nil:
		w.report(reasons.StartSource.With(cmp.Or(source.Problem, source.Err)).Blocking(everything))
	case t.RolledBack:
		w.propose(unconditional, steps.ResumeSource{Record: r.Object}, v1alpha1.ReasonRollingBack,
			"no member of this cluster starts again")
	// Invariant: the cluster is given up only for a source that proves with the fence that it still has its data.
	case a.Fenced && a.Revision >= t.Copy.Revision:
		w.propose(unconditional, steps.RecordRollBack{Record: r.Object}, v1alpha1.ReasonRollingBack,
			"all members have stopped, and the source responds with its data")
	default:
		w.report(reasons.TakeoverRefused.With(fmt.Sprintf("the members stay stopped: the source responds without the "+
			"fence or without revision %d, so it may have lost its data", t.Copy.Revision)).
			Do(reasons.CheckSourceAfterRollback).Blocking(everything).Brief())
	}
}
