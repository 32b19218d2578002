package takeover

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/takeovers"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures/seeding"
	"github.com/quorate/quorate/internal/operator/steps"
)

// RollBack returns to the old etcd (the source) after a takeover. In order: the source responds, still with the alarm
// that stops its writes (the fence); the members stop; the new cluster is recorded as given up; and the fence is
// lifted. Until the cluster is given up, removing spec.adopt.rollBack keeps or starts the members.
// Invariant: the source and the cluster never both accept writes. The fence is lifted only when no member has a Pod,
// and the record says that none ever starts again.
func RollBack(w *planner.Planner) {
	c, r := w.Cluster, w.Cluster.Takeover()
	switch {
	case r == nil && c.AsksRollBack() && c.Formed():
		refuseRollBackWithoutRecord(w)
		return
	case !c.RollingBack():
		return
	case !c.StoppedForRollBack():
		waitForOldEtcdToRespond(w, r)
		return
	}
	defer w.End()
	w.PDB.Remove = true
	switch t := r.Takeover; {
	case stopMembersForRollBack(w):
	case t.Resumed:
		seeding.DeleteVolumeHolderPod(w)
		w.Report(reasons.RolledBack.With(fmt.Sprint(t.Copy.Revision)).Blocking(planner.Everything))
	default:
		resumeWritesOnOldEtcd(w, r)
	}
}

// refuseRollBackWithoutRecord refuses a rollback if the takeover's record is lost. No member is started, because that
// record may have said that the old etcd accepts writes again.
func refuseRollBackWithoutRecord(w *planner.Planner) {
	w.Report(reasons.TakeoverRefused.With("no member is started: spec.adopt.rollBack is set, but there is no record of " +
		"a takeover, so the source may be accepting writes").
		Do(reasons.DecideWithoutRecord).Blocking(planner.Everything).Brief())
	w.End()
}

// waitForOldEtcdToRespond waits until the old etcd responds with its data, and records that. Until then, the other
// rules keep the members running.
func waitForOldEtcdToRespond(w *planner.Planner, r *state.Reseed) {
	w.WakeAfter(sourcePoll)
	switch a := takeovers.SourceOf(w.Cluster).Answer; {
	case a == nil:
		w.Report(oldEtcdDownProblem(w.Cluster, reasons.StartSource).Blocking())
	case oldEtcdStillHasItsData(a, r):
		w.Propose(unconditional, steps.RecordReturn{Record: r.Object}, v1alpha1.ReasonRollingBack,
			"the source responds with its data")
	default:
		w.Report(oldEtcdLacksDataProblem(r, "no member is stopped, and clients may be writing to two clusters").Blocking())
	}
}

// stopMembersForRollBack stops all members at once, and reports whether one still has a Pod. Their volumes are kept.
func stopMembersForRollBack(w *planner.Planner) bool {
	c := w.Cluster
	const why = "the cluster returns to the source"
	var waiting []string
	hint := reasons.NoAction
	for _, p := range c.Pods() {
		if !p.Terminating || (nodes.KnownToBeDown(c, p.Node) && !p.Forced) {
			w.Propose(unconditional, steps.DeletePod{Name: p.Name, UID: p.UID, Why: why, Force: p.Terminating},
				v1alpha1.ReasonRollingBack, why)
		}
		waiting, hint = append(waiting, p.Name+nodes.DescribeIfDown(c, p.Node)), cmp.Or(hint, nodes.DeadNodeAdvice(c, p.Node))
	}
	for _, o := range c.Leftovers.Foreign {
		if o.Kind == "Pod" { // it may be a member of a deleted predecessor
			waiting = append(waiting, o.String())
		}
	}
	if len(waiting) > 0 {
		w.Report(reasons.Wait(v1alpha1.ReasonRollingBack, "the members are stopping: "+state.Abbreviate(waiting)).
			Suggest(hint).Blocking(planner.Everything))
	}
	return len(waiting) > 0
}

// resumeWritesOnOldEtcd lets the old etcd accept writes again, after it has recorded that the stopped members of the
// new cluster never start again.
func resumeWritesOnOldEtcd(w *planner.Planner, r *state.Reseed) {
	w.WakeAfter(sourcePoll)
	switch a := takeovers.SourceOf(w.Cluster).Answer; {
	case a == nil:
		w.Report(oldEtcdDownProblem(w.Cluster, reasons.SourceLost).Blocking(planner.Everything))
	case r.Takeover.RolledBack:
		w.Propose(unconditional, steps.ResumeSource{Record: r.Object}, v1alpha1.ReasonRollingBack,
			"no member of this cluster starts again")
	case oldEtcdStillHasItsData(a, r):
		w.Propose(unconditional, steps.RecordRollBack{Record: r.Object}, v1alpha1.ReasonRollingBack,
			"all members have stopped, and the source responds with its data")
	default:
		w.Report(oldEtcdLacksDataProblem(r, "the members stay stopped").Blocking(planner.Everything))
	}
}

// oldEtcdStillHasItsData reports whether the old etcd still has the takeover's alarm (the fence), and every revision
// that was copied.
// Invariant: the new cluster is given up only if the old etcd proves, by still having that alarm, that it has kept its
// data.
func oldEtcdStillHasItsData(a *state.TakeoverSourceStatus, r *state.Reseed) bool {
	return a.Fenced && a.Revision >= r.Takeover.Copy.Revision
}

func oldEtcdDownProblem(c *state.Cluster, cause *reasons.Cause) reasons.Problem {
	source := takeovers.SourceOf(c)
	return cause.With(cmp.Or(source.Problem, source.Err)).
		Do(withCancelAdvice(c, reasons.StartSourceForRollback.With(takeovers.RollBackCommand(c)))).Brief()
}

// withCancelAdvice adds how to cancel the rollback, unless it is too late for that.
func withCancelAdvice(c *state.Cluster, do reasons.Action) reasons.Action {
	if c.Takeover().Takeover.RolledBack {
		return do
	}
	return do.And(reasons.CancelRollback.With(takeovers.CancelRollBackCommand(c)))
}

func oldEtcdLacksDataProblem(r *state.Reseed, meanwhile string) reasons.Problem {
	return reasons.TakeoverRefused.With(fmt.Sprintf("%s: the source responds without the fence or without revision %d, "+
		"so it may have lost its data", meanwhile, r.Takeover.Copy.Revision)).
		Do(reasons.CheckSourceAfterRollback).Brief()
}

// ReportOverdueRollBack reports a rollback that keeps clients waiting, whichever rule is in its way.
// Invariant: if neither the old etcd nor the new cluster accepts writes for longer than spec.adopt.maxPause, the status
// asks for an administrator.
func ReportOverdueRollBack(w *planner.Planner) {
	c := w.Cluster
	if !c.StoppedForRollBack() {
		return
	}
	t := c.Takeover().Takeover
	if t.Return == nil || t.Resumed || w.WaitsFor(v1alpha1.ReasonStartSource) ||
		w.WaitsFor(v1alpha1.ReasonTakeOverRefused) {
		return
	}
	if left := t.Return.At.Add(c.MaxPause()).Sub(c.Now); left > 0 {
		w.WakeAfter(left)
		return
	}
	w.Report(reasons.RollBackOverdue.With(c.MaxPause().String()).Do(withCancelAdvice(c, reasons.RollBackOverdue.Action)))
}
