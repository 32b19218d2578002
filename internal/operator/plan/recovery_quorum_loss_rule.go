package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// dataLostForGood reports, with evidence, that a majority of the voters has permanently lost its data, and begins the
// recovery once the user approves exactly that. Invariant: without an approval that names this evidence, nothing is
// done except reading the remaining volumes; BeginRecovery is planned again on a live observation.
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
		return &r.Loss
	default:
		return nil
	}
}

// consented begins the recovery if the user agrees to this loss, and says what is missing otherwise.
func (w *planner) consented(loss state.QuorumLoss) {
	c, consent := w.c, w.c.Object.Spec.Recovery
	say := func(do reasons.Action) {
		if loss.Rebound() {
			w.report(reasons.Wait(v1alpha1.ReasonVolumeRebound, reboundNotice(reboundNames(loss))).Do(do))
			return
		}
		if loss.OnlyAddedByHand() { // the rule about unmanaged members has the action
			w.report(reasons.Wait(v1alpha1.ReasonQuorumLost, "the members are not a majority without "+missingNames(loss)).
				Suggest(do))
			return
		}
		w.report(reasons.Wait(v1alpha1.ReasonQuorumLost, "a majority has permanently lost its data: "+missingNames(loss)).
			Suggest(do))
		w.report(reasons.DataLost.With(missingNames(loss)).
			Do(reasons.BringBackOrSeePlan.With(orRestore(c, loss), c.Object.Name, c.Object.Namespace)))
	}
	if consent == nil && loss.Rebound() {
		say(reasons.AcceptPlan.With(c.Object.Name, c.Object.Namespace))
		return
	}
	if consent == nil {
		say(reasons.BringBackOrApprove.With(loss.ID, unconfirmedAdvice(loss, nil)))
		return
	}
	unconfirmed := unconfirmed(loss, consent.ConfirmMissing)
	switch {
	case consent.QuorumLossID != loss.ID:
		say(reasons.ReviewOtherLoss.With(consent.QuorumLossID, loss.ID))
	case slices.ContainsFunc(c.Recoveries, func(r *state.Recovery) bool { return r.ID() == loss.ID }):
		say(reasons.ApprovalUsed)
	case len(unconfirmed) > 0:
		rest := unconfirmedAdvice(loss, consent.ConfirmMissing).String()
		say(reasons.CompleteApproval.With(strings.Replace(rest, " and", "", 1)))
	case loss.Uninspected && c.OperatorImage == "":
		say(reasons.SetImageFlagToInspect)
	case loss.Uninspected: // reboundVolumes stops the members first
	default:
		version, size := newClusterVersion(c), c.Replicas()
		if s := loss.ChosenSurvivor(); s != nil {
			version, size = s.Version, 1
		}
		// Listing a survivor in confirmMissing must not allow its Pod to be treated as stopped.
		confirmed := slices.DeleteFunc(slices.Clone(consent.ConfirmMissing), func(name string) bool {
			return !slices.ContainsFunc(loss.Missing, func(m state.Missing) bool { return m.Name == name })
		})
		slices.Sort(confirmed)
		w.propose(creation, steps.BeginRecovery{Loss: loss, Confirmed: confirmed, Size: size, Version: version},
			v1alpha1.ReasonRecovering, state.KindQuorumLoss.Traits().Words.Asked)
	}
}

func missingNames(loss state.QuorumLoss) string {
	var names []string
	for _, m := range loss.Missing {
		names = append(names, m.Name)
	}
	return strings.Join(names, ", ")
}

// orRestore offers the backup when no data remains. With ifEmpty: Start the user may expect it to be restored
// automatically, but that never replaces a cluster that has run.
func orRestore(c *state.Cluster, loss state.QuorumLoss) reasons.Action {
	if len(loss.Survivors) > 0 || !c.Object.Spec.Restore.StartsIfEmpty() {
		return reasons.NoAction
	}
	return reasons.RestoreLatestBackup.With(metadata.FormatID(c.Latch.ClusterID))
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

// LossPlan describes what the recovery does, in full sentences.
func LossPlan(c *state.Cluster, loss state.QuorumLoss) []string {
	plan := []string{"All member Pods are stopped. No volume is deleted or changed: all PVCs are kept."}
	if len(loss.Survivors) > 0 {
		plan = append(plan, copyPlan(loss),
			"The revision is raised by 1,000,000,000 and all earlier revisions are compacted, so that every watcher notices.",
			fmt.Sprintf("One member starts on the new volume. Others then join until there are %d.", c.Replicas()))
	} else {
		plan = append(plan, fmt.Sprintf("No member data remains: an empty cluster of %d members starts.", c.Replicas()))
		if kept := keptVolumes(c); len(kept) > 0 {
			plan = append(plan, fmt.Sprintf("PVCs of former members still exist and are kept: %s. They may hold older data.",
				strings.Join(kept, ", ")))
		}
		plan = append(plan, openAliases(c)...)
	}
	switch {
	case c.TLS != nil && c.TLS.Managed:
		plan = append(plan, "New CAs are created: clients must reload the client Secret.")
	case c.TLS != nil:
		plan = append(plan, "The certificates are issued externally and do not change: replace their CA at the issuer to "+
			"lock out old clients.")
	}
	return plan
}

// openAliases warns about Services that the operator cannot close while an empty cluster forms.
func openAliases(c *state.Cluster) []string {
	var names []string
	for _, a := range c.Aliases {
		if a.Foreign && a.Switch == "" {
			names = append(names, a.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []string{"Writes through these Services can be lost until the new cluster is Ready, because the operator did " +
		"not create them and cannot close them: " + abbreviate(names) + ". Stop their clients first."}
}

// copyPlan says which data the new cluster gets.
func copyPlan(loss state.QuorumLoss) string {
	if s := loss.ChosenSurvivor(); s != nil {
		return fmt.Sprintf("The data of %s (PVC %s), whose log is the newest (term %d, index %d), is copied to a new "+
			"volume, including every entry in its log, under a new cluster ID and new member IDs.", s.Name, s.Volume, s.LastTerm,
			s.LastIndex)
	}
	var volumes []string
	for _, s := range loss.Survivors {
		volumes = append(volumes, s.Volume)
	}
	return "The logs on " + abbreviate(volumes) + " are read, and the data with the newest log is copied to a new " +
		"volume, under a new cluster ID and new member IDs."
}

// keptVolumes are the PVCs of former members.
func keptVolumes(c *state.Cluster) []string {
	var names []string
	for _, v := range c.Leftovers.Volumes {
		if v.Retired {
			names = append(names, v.Name)
		}
	}
	return names
}

// MayBeLost says which data a recovery cannot bring back.
func MayBeLost(loss state.QuorumLoss) string {
	if loss.Rebound() {
		return "writes that were acknowledged after the volumes were copied. If the members were stopped before the " +
			"copy, nothing is lost."
	}
	s := loss.ChosenSurvivor()
	if s == nil {
		return "everything: none of the cluster's data remains. Restore a backup, if there is one."
	}
	return fmt.Sprintf("writes that were acknowledged after entry %d of term %d, which only the missing members had. "+
		"Everything up to that entry is kept, even writes that were never acknowledged.", s.LastIndex, s.LastTerm)
}
