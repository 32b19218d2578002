package reseed

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures/seeding"
)

// cancelOrSwitchIfApprovalChanged cancels or replaces a recovery attempt that spec.recovery no longer describes, and
// reports whether it did. If the user has chosen another data source, the new record is created before the old one is
// deleted, so the members stay stopped and their inspected logs cannot change.
// Invariant: the operator never moves on to another source by itself.
func cancelOrSwitchIfApprovalChanged(w *planner.Planner, r *state.Reseed) bool {
	c := w.Cluster
	if i := slices.IndexFunc(c.Reseeds, c.IsReseedAbandoned); i >= 0 {
		seeding.CancelRestoreOrRecovery(w, c.Reseeds[i])
		return true
	}
	switch next, agreed := quorumloss.ApprovedPlan(c, quorumloss.CurrentPlan(c, r)); {
	case r.HasDataOnNewVolume(): // the copy may be all that is left of its source by now
		return false
	case !agreed:
		return false
	case next.Source != r.Loss.Source:
		next.InsteadOf = r.To
		seeding.BeginRecovery(w, next, r.Confirmed)
	case c.Object.Spec.Recovery.DropsLeasedKeys() != r.Loss.DropLeasedKeys:
		seeding.CancelRestoreOrRecovery(w, r)
	default:
		return false
	}
	return true
}

// reportFailedRecovery reports that the recovery from the chosen data source has failed. It requires action at once,
// and offers the next source.
func reportFailedRecovery(w *planner.Planner, r *state.Reseed) {
	c, next := w.Cluster, quorumloss.CurrentPlan(w.Cluster, r)
	do := c.CancelAdvice(r)
	switch source := r.Loss.ChosenSource(); {
	case source.Archive != nil && quorumloss.NeedsAccessSpec(c, *source): // the edit repeats the attempt
		do = reasons.AskForAuthentication.With(c.Object.Name, c.Object.Namespace)
	case next.Source != "":
		do = reasons.ApproveNextSource.With(next.Source, c.Object.Name, c.Object.Namespace).And(do)
	}
	w.Report(reasons.SourceFailed.With(r.Loss.ChosenSource().Name + " has failed: " +
		quorumloss.SourceFailure(c, r)).Do(do).Blocking(planner.Everything).Brief())
}
