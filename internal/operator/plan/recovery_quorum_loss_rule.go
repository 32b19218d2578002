package plan

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// dataLostForGood reports, with evidence, that a majority of the voters has permanently lost its data, and begins the
// recovery once the user approves exactly that. Invariant: without an approval that names this evidence, nothing is
// done except reading the sources; BeginRecovery is planned again on a live observation.
func dataLostForGood(w *planner) {
	c := w.c
	e := examine(c)
	for _, s := range e.inspect {
		w.ensure(s)
	}
	for _, i := range c.Inspections {
		if !i.Terminating && (c.Etcd.Serving || i.Orphaned || slices.Contains(e.stale, i.Pod)) {
			w.ensure(steps.DeleteHelper{Name: i.Pod, UID: i.UID})
		}
	}
	if e.wake > 0 {
		w.wakeAfter(e.wake)
	}
	switch {
	case len(e.unknown) > 0:
		w.reportDoubts(e.unknown)
	case e.loss != nil && restorePending(c):
		// Invariant: only one record at a time replaces a cluster.
		w.report(reasons.Wait(v1alpha1.ReasonQuorumLost,
			"a majority has permanently lost its data ("+missingNames(*e.loss)+"), and the restore will replace the cluster").
			Suggest(reasons.RemoveRestoreToRecover))
	case e.loss != nil:
		w.consented(*e.loss)
	}
}

// retainedVolumes offers the same plan to a new cluster that finds PVCs with the names of its members.
// Invariant: it starts without their data only if the user approves that.
func retainedVolumes(w *planner) {
	if w.c.BesideRetained() {
		dataLostForGood(w)
		w.end()
	}
}

// reportDoubts says what must be known before a loss is proven: what an administrator can do about it, or else what is
// in progress.
func (w *planner) reportDoubts(doubts reasons.Problems) {
	asked := false
	for _, d := range doubts {
		if d.Action != reasons.NoAction {
			w.report(d)
			asked = true
		}
	}
	switch {
	case asked:
	case w.c.BesideRetained():
		w.report(reasons.Wait(v1alpha1.ReasonResuming, retainedNotice(w.c)+": "+doubts[0].Message))
	case dependsOnRebound(w.c):
		w.report(reasons.Wait(v1alpha1.ReasonQuorumLost, "the operator is looking for the newest log: "+doubts[0].Message))
	default:
		w.report(reasons.Wait(v1alpha1.ReasonQuorumLost,
			"the operator is checking whether a majority has permanently lost its data: "+doubts[0].Message))
	}
}

// QuorumLoss is the loss that is currently proven or being recovered from; nil if there is none.
func QuorumLoss(c *state.Cluster) *state.QuorumLoss {
	switch r := c.Underway(); {
	case r == nil, restorePending(c):
		return examine(c).loss
	case r.Kind() == state.KindQuorumLoss:
		return new(currentPlan(c, r))
	default:
		return nil
	}
}

// consented begins the recovery if the user agrees to one of its sources, and says what is missing otherwise.
func (w *planner) consented(offered state.QuorumLoss) {
	c, consent := w.c, w.c.Object.Spec.Recovery
	loss, agreed := approved(c, offered)
	switch {
	case !agreed && undecided(loss):
		w.reportLoss(loss, chooseAdvice(c, loss))
	case consent == nil && (loss.Rebound() || !c.Formed()):
		w.reportLoss(loss, reasons.AcceptPlan.With(c.Object.Name, c.Object.Namespace))
	case consent == nil:
		w.reportLoss(loss, reasons.BringBackOrApprove.With(loss.ID, unconfirmedAdvice(loss, nil)))
	case !agreed:
		w.reportLoss(loss, reasons.ReviewOtherLoss.With(consent.QuorumLossID, loss.ID))
	case slices.ContainsFunc(c.Recoveries, func(r *state.Recovery) bool { return r.ID() == loss.ID }):
		w.reportLoss(loss, reasons.ApprovalUsed)
	case len(unconfirmed(loss, consent.ConfirmMissing)) > 0:
		rest := unconfirmedAdvice(loss, consent.ConfirmMissing).String()
		w.reportLoss(loss, reasons.CompleteApproval.With(strings.Replace(rest, " and", "", 1)))
	case loss.Uninspected && c.OperatorImage == "":
		w.reportLoss(loss, reasons.SetImageFlagToInspect)
	case loss.Uninspected: // reboundVolumes stops the members first
	default:
		w.beginRecovery(loss, consent.ConfirmMissing)
	}
}

// reportLoss says what has happened, and what the user must do next.
func (w *planner) reportLoss(loss state.QuorumLoss, do reasons.Action) {
	c := w.c
	switch {
	case !c.Formed():
		w.report(reasons.RetainedData.With(retainedNotice(c)).Do(do).Blocking())
	case loss.Rebound():
		w.report(reasons.Wait(v1alpha1.ReasonVolumeRebound, reboundNotice(c, reboundNames(loss))).Do(do))
	case loss.OnlyAddedByHand(): // the rule about unmanaged members has the action
		w.report(reasons.Wait(v1alpha1.ReasonQuorumLost, "the members are not a majority without "+missingNames(loss)).
			Suggest(do))
	case undecided(loss):
		w.report(reasons.NoSource.With(whyUndecided(loss)).Do(do).Brief())
	default:
		w.report(reasons.Wait(v1alpha1.ReasonQuorumLost, "a majority has permanently lost its data: "+missingNames(loss)).
			Suggest(do))
		w.report(reasons.DataLost.With(missingNames(loss)).
			Do(reasons.BringBackOrSeePlan.With(planSummary(loss), c.Object.Name, c.Object.Namespace)))
	}
}

// unconfirmed are the missing members that may still be running somewhere, and that the user has not confirmed.
func unconfirmed(loss state.QuorumLoss, confirmed []string) []string {
	var names []string
	for _, m := range loss.Missing {
		if !m.Fenced && !slices.Contains(confirmed, m.Name) {
			names = append(names, m.Name)
		}
	}
	return names
}

func unconfirmedAdvice(loss state.QuorumLoss, confirmed []string) reasons.Action {
	names := unconfirmed(loss, confirmed)
	if len(names) == 0 {
		return reasons.NoAction
	}
	return reasons.ConfirmMissing.With(strings.Join(names, ", "))
}
