package plan

import (
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// beginRecovery records the approved plan.
func (w *planner) beginRecovery(loss state.QuorumLoss, confirmed []string) {
	c := w.c
	if need, missing := spareNeeded(c, loss); missing && loss.InsteadOf == "" { // the members still serve stale reads
		p := reasons.NoFreeVolume.With("the recovery needs " + need).Do(reasons.NoFreeVolume.Action).Within(0)
		w.report(p.ShownAs(v1alpha1.ReasonQuorumLost, p.Message))
		return
	}
	version, size := newClusterVersion(c), 1
	switch s := loss.ChosenSource(); {
	case s == nil:
		size = c.Replicas()
	case s.Volume != nil:
		version = s.Volume.Version
	}
	// Listing a survivor in confirmMissing must not allow its Pod to be treated as stopped.
	confirmed = slices.DeleteFunc(slices.Clone(confirmed), func(name string) bool {
		return !slices.ContainsFunc(loss.Missing, func(m state.Missing) bool { return m.Name == name })
	})
	slices.Sort(confirmed)
	loss.DropLeasedKeys = c.Object.Spec.Recovery.DropsLeasedKeys()
	w.propose(creation, steps.BeginRecovery{Loss: loss, Confirmed: confirmed, Size: size, Version: version},
		v1alpha1.ReasonRecovering, state.KindQuorumLoss.Traits().Words.Asked)
}

// followConsent ends an attempt that spec.recovery no longer describes, and reports whether there is one. The record
// for another source is created before the old one is deleted, so the members stay stopped and the evidence holds.
// Invariant: the operator never moves on to another source by itself.
func (w *planner) followConsent(r *state.Recovery) bool {
	c := w.c
	if i := slices.IndexFunc(c.Recoveries, c.Abandoned); i >= 0 {
		w.giveUpRestore(c.Recoveries[i])
		return true
	}
	switch next, agreed := approved(c, currentPlan(c, r)); {
	case r.Seeded(): // the copy may be all that is left of its source by now
		return false
	case !agreed:
		return false
	case next.Source != r.Loss.Source:
		next.InsteadOf = r.To
		w.beginRecovery(next, r.Confirmed)
	case c.Object.Spec.Recovery.DropsLeasedKeys() != r.Loss.DropLeasedKeys:
		w.giveUpRestore(r)
	default:
		return false
	}
	return true
}

// reportFailedRecovery requires action at once, and offers the next source.
func (w *planner) reportFailedRecovery(r *state.Recovery) {
	c, next := w.c, currentPlan(w.c, r)
	do := c.GiveUp(r)
	if next.Source != "" {
		do = reasons.ApproveNextSource.With(next.Source, c.Object.Name, c.Object.Namespace).And(do)
	}
	w.report(reasons.SourceFailed.With(r.Loss.ChosenSource().Name + " has failed: " +
		state.Truncate(r.Salvage.Failure, maxProblem)).Do(do).Blocking(everything).Brief())
}
