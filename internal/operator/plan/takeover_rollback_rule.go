package plan

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// rollBack returns to the source after the switch: the source responds with its fence, the members stop, the cluster is
// given up, and the fence is lifted. Until it is given up, removing spec.adopt.rollBack keeps or starts the members.
// Invariant: the source and the cluster never both accept writes. The fence is lifted only when no member has a Pod,
// and the record says that none ever starts again.
func rollBack(w *planner) {
	c, r := w.c, w.c.Takeover()
	switch {
	case r == nil && c.AsksRollBack() && c.Formed():
		w.refuseWithoutRecord()
		return
	case !c.RollingBack():
		return
	case !c.StoppedForRollBack():
		w.awaitReturn(r)
		return
	}
	defer w.end()
	w.PDB.Remove = true
	switch t := r.Takeover; {
	case w.stopForRollBack():
	case t.Resumed:
		w.deleteHolder()
		w.report(reasons.RolledBack.With(fmt.Sprint(t.Copy.Revision)).Blocking(everything))
	default:
		w.resumeSource(r)
	}
}

// refuseWithoutRecord starts no member, because the lost record may have said that the source accepts writes again.
func (w *planner) refuseWithoutRecord() {
	w.report(reasons.TakeoverRefused.With("no member is started: spec.adopt.rollBack is set, but there is no record of " +
		"a takeover, so the source may be accepting writes").
		Do(reasons.DecideWithoutRecord).Blocking(everything).Brief())
	w.end()
}

// awaitReturn leaves the members to the other rules until the source has shown that it can take over again.
func (w *planner) awaitReturn(r *state.Recovery) {
	w.wakeAfter(sourcePoll)
	switch a := sourceOf(w.c).Answer; {
	case a == nil:
		w.report(askToStart(w.c, reasons.StartSource).Blocking())
	case hasItsData(a, r):
		w.propose(unconditional, steps.RecordReturn{Record: r.Object}, v1alpha1.ReasonRollingBack,
			"the source responds with its data")
	default:
		w.report(withoutItsData(r, "no member is stopped, and clients may be writing to two clusters").Blocking())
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

// resumeSource gives the cluster up once its members have stopped, and lifts the fence.
func (w *planner) resumeSource(r *state.Recovery) {
	w.wakeAfter(sourcePoll)
	switch a := sourceOf(w.c).Answer; {
	case a == nil:
		w.report(askToStart(w.c, reasons.SourceLost).Blocking(everything))
	case r.Takeover.RolledBack:
		w.propose(unconditional, steps.ResumeSource{Record: r.Object}, v1alpha1.ReasonRollingBack,
			"no member of this cluster starts again")
	case hasItsData(a, r):
		w.propose(unconditional, steps.RecordRollBack{Record: r.Object}, v1alpha1.ReasonRollingBack,
			"all members have stopped, and the source responds with its data")
	default:
		w.report(withoutItsData(r, "the members stay stopped").Blocking(everything))
	}
}

// hasItsData reports whether the source has everything up to the fence.
// Invariant: the cluster is given up only for a source that proves with the fence that it still has its data.
func hasItsData(a *state.SourceAnswer, r *state.Recovery) bool {
	return a.Fenced && a.Revision >= r.Takeover.Copy.Revision
}

func askToStart(c *state.Cluster, cause *reasons.Cause) reasons.Problem {
	source := sourceOf(c)
	return cause.With(cmp.Or(source.Problem, source.Err)).
		Do(orCancel(c, reasons.StartSourceForRollback.With(RollBackCommand(c)))).Brief()
}

// orCancel adds how to cancel the rollback, unless it is too late for that.
func orCancel(c *state.Cluster, do reasons.Action) reasons.Action {
	if c.Takeover().Takeover.RolledBack {
		return do
	}
	return do.And(reasons.CancelRollback.With(cancelRollBackCommand(c)))
}

func withoutItsData(r *state.Recovery, meanwhile string) reasons.Problem {
	return reasons.TakeoverRefused.With(fmt.Sprintf("%s: the source responds without the fence or without revision %d, "+
		"so it may have lost its data", meanwhile, r.Takeover.Copy.Revision)).
		Do(reasons.CheckSourceAfterRollback).Brief()
}

// overdueRollBack reports a rollback that keeps clients waiting, whichever rule is in its way.
// Invariant: no cluster accepts writes for at most spec.adopt.maxPause, or the status asks for an administrator.
func overdueRollBack(w *planner) {
	c := w.c
	if !c.StoppedForRollBack() {
		return
	}
	t := c.Takeover().Takeover
	if t.Return == nil || t.Resumed || w.waitsFor(v1alpha1.ReasonStartSource) ||
		w.waitsFor(v1alpha1.ReasonTakeOverRefused) {
		return
	}
	if left := t.Return.At.Add(c.MaxPause()).Sub(c.Now); left > 0 {
		w.wakeAfter(left)
		return
	}
	w.report(reasons.RollBackOverdue.With(c.MaxPause().String()).Do(orCancel(c, reasons.RollBackOverdue.Action)))
}
