// Package deadline reports a cluster that has stopped making progress for no known reason.
package deadline

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// ReportNoProgress is the fallback for all other rules: a cluster that is not as specified and has stopped making
// progress needs an administrator, even when no known cause matches. It only reports. state.Cluster.ProgressMilestones
// defines progress.
func ReportNoProgress(w *planner.Planner) {
	c := w.Cluster
	what := describeUnfinishedWork(w)
	if what == "" || c.Progressed.IsZero() {
		return
	}
	if left := progressDeadline(w).Sub(c.Now); left > 0 {
		w.WakeAfter(left)
		return
	}
	shown, do := remedy.Diagnose(c)
	p := reasons.NoProgress.With(c.Progressed.UTC().Format(time.RFC3339) + ": " + cmp.Or(shown, what)).Do(do)
	p.Since = c.Progressed
	w.Report(p)
}

// describeUnfinishedWork says what has not happened yet; empty when the cluster is as specified.
func describeUnfinishedWork(w *planner.Planner) string {
	c, blockers := w.Cluster, w.Blockers()
	unhealthy := ""
	if !c.Hibernated() && (!c.Etcd.Serving || !c.AllVotersHealthy()) {
		unhealthy = cmp.Or(c.DescribeUnhealthyVoters(), "etcd is not responding")
	}
	switch {
	case w.WaitsFor(v1alpha1.ReasonDeleting), w.WaitsFor(v1alpha1.ReasonRolledBack):
		return ""
	case w.WaitsFor(v1alpha1.ReasonPaused):
		return unhealthy // a pause may last for as long as it harms nothing
	case len(blockers) > 0:
		return blockers[0].Text()
	case w.Step() != nil:
		return "the operator keeps trying to " + w.Step().String()
	default:
		return unhealthy
	}
}

// progressDeadline is when the status starts to report the lack of progress. Once it does, only progress clears the
// report.
func progressDeadline(w *planner.Planner) time.Time {
	c := w.Cluster
	inGrace := func(cause state.StallCause) bool { return !cause.Due }
	patience := reasons.NoProgressAfter
	switch last := c.ReportedWaits(); {
	case !last.NoProgressSince.IsZero():
		return c.Progressed.Add(patience)
	case isFillingNewVolume(c):
		patience = reasons.NoProgressAfterCopy
	case slices.ContainsFunc(last.StallCauses, inGrace):
		patience = reasons.NoProgressAfterGrace
	case isSlowOperationRunning(c):
		patience = reasons.NoProgressAfterSlowWork
	}
	// A repair that is scheduled gets a minute to show its effect.
	return slices.MaxFunc([]time.Time{c.Progressed.Add(patience), w.ExcusedUntil().Add(time.Minute)}, time.Time.Compare)
}

// isSlowOperationRunning reports whether something runs that takes long on a large database, and shows no progress
// until it is done.
func isSlowOperationRunning(c *state.Cluster) bool {
	inspects := func(i state.Inspection) bool { return !i.Finished }
	return slices.ContainsFunc(c.Members, func(m state.Member) bool { return health.BusyWithDatabase(c, m) }) ||
		c.Etcd.Compaction.Running || slices.ContainsFunc(c.Inspections, inspects) || sizing.VolumesGrowing(c)
}

// isFillingNewVolume reports whether a restore or a recovery is filling its new volume. Its failures have their own
// causes.
func isFillingNewVolume(c *state.Cluster) bool {
	r := c.ActiveReseed()
	return r != nil && r.SeedPod != nil && !r.SeedPod.Finished && (c.AllVotersHealthy() || !restores.Pending(c))
}
