package plan

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// deadline is the rule behind all others: a cluster that is not as specified and has stopped making progress needs an
// administrator, even when no known cause matches. It only reports. state.Cluster.Milestones defines progress.
func deadline(w *planner) {
	c := w.c
	what := w.unfinished()
	if what == "" || c.Progressed.IsZero() {
		return
	}
	if left := w.due().Sub(c.Now); left > 0 {
		w.wakeAfter(left)
		return
	}
	shown, do := diagnose(c)
	p := reasons.NoProgress.With(c.Progressed.UTC().Format(time.RFC3339) + ": " + cmp.Or(shown, what)).Do(do)
	p.Since = c.Progressed
	w.report(p)
}

// unfinished says what has not happened yet; empty when the cluster is as specified.
func (w *planner) unfinished() string {
	c, blockers := w.c, w.blockers()
	unhealthy := ""
	if !c.Hibernated() && (!c.Etcd.Serving || !c.AllVotersHealthy()) {
		unhealthy = cmp.Or(c.UnhealthyVoters(), "etcd is not responding")
	}
	switch {
	case w.waitsFor(v1alpha1.ReasonDeleting), w.waitsFor(v1alpha1.ReasonRolledBack):
		return ""
	case w.waitsFor(v1alpha1.ReasonPaused):
		return unhealthy // a pause may last for as long as it harms nothing
	case len(blockers) > 0:
		return blockers[0].Text()
	case w.step() != nil:
		return "the operator keeps trying to " + w.step().String()
	default:
		return unhealthy
	}
}

// due is when the lack of progress is reported. Once reported, only progress withdraws it.
func (w *planner) due() time.Time {
	c := w.c
	stalled := func(wait v1alpha1.Wait) bool { return wait.Reason == reasons.NoProgress.Reason }
	inGrace := func(wait v1alpha1.Wait) bool {
		return !ptr.Deref(wait.ActionRequired, false) && !reasons.Of(wait.Reason).Advisory // a warning explains no stall
	}
	patience := reasons.NoProgressAfter
	switch waits := c.LastReport().Waits; {
	case slices.ContainsFunc(waits, stalled):
		return c.Progressed.Add(patience)
	case copying(c):
		patience = reasons.NoProgressAfterCopy
	case slices.ContainsFunc(waits, inGrace):
		patience = reasons.NoProgressAfterGrace
	case slowWork(c):
		patience = reasons.NoProgressAfterSlowWork
	}
	// A repair that is scheduled gets a minute to show its effect.
	return slices.MaxFunc([]time.Time{c.Progressed.Add(patience), w.excusedUntil().Add(time.Minute)}, time.Time.Compare)
}

// slowWork reports whether something runs that takes long on a large database, and shows no progress until it is done.
func slowWork(c *state.Cluster) bool {
	inspects := func(i state.Inspection) bool { return !i.Finished }
	return slices.ContainsFunc(c.Members, func(m state.Member) bool { return busy(c, m) }) ||
		c.Etcd.Compaction.Running || slices.ContainsFunc(c.Inspections, inspects) || growing(c)
}

// copying reports whether a restore or a recovery is filling its new volume. Its failures have their own causes.
func copying(c *state.Cluster) bool {
	r := c.Underway()
	return r != nil && r.Salvage != nil && !r.Salvage.Finished && (c.AllVotersHealthy() || !restorePending(c))
}
