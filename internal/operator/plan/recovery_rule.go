package plan

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// cleanUpReseeds deletes the Pods that a reseed no longer needs, and finishes the records of those that have switched.
func cleanUpReseeds(w *planner) {
	c := w.c
	if c.Latch == nil {
		w.latchLostInRecovery()
		return
	}
	for _, s := range c.GivenUp {
		if !s.Terminating { // Invariant: it holds no data, and no cluster starts from what it writes to.
			w.ensure(steps.DeleteHelper{Name: s.Pod, UID: s.UID})
		}
	}
	for _, r := range c.Recoveries {
		w.endStrays(r)
		if r.Switched(c.Latch) || superseded(c, r) {
			w.concludeRecovery(r)
		}
	}
}

// recovery carries out a recorded recovery or restore, in this order: no Pod of the old cluster runs; the data is on a
// new volume; the old CAs are replaced; the latch names the new cluster. A restore fetches its data first and keeps the
// CAs. The old cluster's data does not change before the latch does, so deleting the record goes back to it.
func recovery(w *planner) {
	switch c, r := w.c, w.c.Underway(); {
	case c.Latch == nil:
	case r != nil:
		w.holdVolume(r)
		w.replaceCluster(func(w *planner) { w.advance(r) })
	case c.AwaitsFirstMember(c.Takeover()) && startsBehindLock(c): // the holder keeps its lock until the source is silent
	default:
		w.handOverVolume()
	}
}

// advance plans the next step of a recovery or restore, judging only by which objects exist.
func (w *planner) advance(r *state.Recovery) {
	c := w.c
	if w.followConsent(r) {
		return
	}
	if why := contradiction(c, r); why != "" {
		w.report(reasons.Wait(v1alpha1.ReasonQuorumLost, "the recovery has stopped without losing any data: "+why).
			Do(reasons.UndoOrCancelRecovery.With(r.Object)).Within(0).Blocking(everything))
		return
	}
	switch {
	case r.Kind() == state.KindRestore && restoreEdited(c, r):
		w.giveUpRestore(r)
	case r.Kind() == state.KindRestore && hasOutdatedAuthentication(c, r):
		// Invariant: restored data starts with today's authentication. Users may have got certificates since it was read.
		w.giveUpRestore(r)
	case r.Kind() == state.KindRestore && !r.Seeded(): // nothing stops before the data is there
		w.salvage(r)
	case w.stopOldCluster(r):
	case w.confirmEvidence(r):
	case RecoveryFailed(r) && r.HasVolume() && r.Salvage.Spec == jobs.HelperSpec(jobs.SalvagePod(c, *r)):
		w.reportFailedRecovery(r)
	case !r.Empty() && !r.Seeded():
		w.salvage(r)
	case w.replaceCAs(r):
	default:
		// Invariant: no Pod of the lost cluster exists, and with data the new volume is recorded as started, so that its
		// member can never start empty; the latch is changed at the version that was seen live.
		why := r.Words().Filled
		if r.Empty() {
			why = r.Words().Asked
		}
		w.propose(creation, steps.SwitchCluster{LossID: r.ID(), Empty: r.Empty()}, r.Words().Activity, why)
	}
}

// restoreEdited reports whether the spec asks for other data now. Until the data has been read, another etcd version or
// a corrected EtcdArchive counts too.
func restoreEdited(c *state.Cluster, r *state.Recovery) bool {
	spec := c.Object.Spec.Restore
	if !r.RequestedBy(spec) || r.Restore.Asked.StartsIfEmpty() != spec.StartsIfEmpty() {
		return true
	}
	// Invariant: the cluster starts with leased keys only if today's spec allows them, and without only if it says so.
	if r.Restore.Asked.DropsLeasedKeys() != spec.DropsLeasedKeys() {
		return true
	}
	archiveChanged := c.Restore != nil && !equality.Semantic.DeepEqual(c.Restore.Archive, r.Restore.Archive)
	return !r.Seeded() && (r.Version != newClusterVersion(c) || archiveChanged)
}

// endStrays deletes Pods that were started for the lost cluster after it was abandoned, because they occupy the new
// cluster's Pod names. Invariant: the approval is recorded, and their data stays on the volumes.
func (w *planner) endStrays(r *state.Recovery) {
	for _, p := range r.Strays {
		if !p.Terminating {
			w.ensure(steps.DeleteHelper{Name: p.Name, UID: p.UID})
		}
		w.report(reasons.Wait(r.Words().Activity, "Pod "+p.Name+" of the old cluster is stopping").About(p.Name))
	}
}

// latchLostInRecovery stops while nothing shows which of the two clusters is current, because a bootstrap could start
// either one empty.
func (w *planner) latchLostInRecovery() {
	for _, r := range w.c.Recoveries {
		if r.Finished {
			continue
		}
		advice := reasons.RecreateRecord
		if left := w.c.Leftovers; len(w.c.Members)+len(left.Pods)+len(unretired(left.Volumes))+len(left.Foreign) == 0 {
			advice = reasons.RecreateRecordOrStartEmpty.With(r.Object)
		}
		w.report(reasons.Wait(v1alpha1.ReasonQuorumLost,
			"ConfigMap "+metadata.LatchName(w.c.Object.Name)+" was deleted during a "+r.Words().Name).Do(advice).
			Blocking(everything))
		w.end()
		return
	}
}

// contradiction says what no longer matches the evidence: a missing member is back, or the chosen volume has changed.
// The rest of the evidence is not checked again.
func contradiction(c *state.Cluster, r *state.Recovery) string {
	for _, gone := range r.Loss.Missing {
		if why := whatReturned(c, gone); why != "" {
			return why
		}
	}
	if r.Seeded() {
		return ""
	}
	source := r.Loss.ChosenSource()
	if why := otherLogs(c, r); why != "" || source == nil || source.Volume == nil {
		return why
	}
	switch chosen, v := source.Volume, c.VolumeByUID(source.Volume.VolumeUID); {
	case v == nil:
		return fmt.Sprintf("the PVC %s, whose data was chosen, is missing", chosen.Volume)
	case v.Vanishing() != "", v.Rebound() != chosen.Rebound,
		chosen.PersistentVolume != "" && v.PersistentVolume != chosen.PersistentVolume:
		return fmt.Sprintf("the PVC %s, whose data was chosen, has changed", chosen.Volume)
	}
	return ""
}

// whatReturned says what has come back of a member that was missing; empty when nothing has.
func whatReturned(c *state.Cluster, gone state.Missing) string {
	m := c.MemberByID(gone.MemberID)
	switch {
	case m == nil:
		return ""
	case m.Probe.Answered && m.Probe.MemberID == m.ID && (!gone.Inspected || c.Etcd.Serving):
		return fmt.Sprintf("%s, which was missing, is responding", m.Name)
	case m.Volume == nil || m.Volume.Vanishing() != "":
		return ""
	case gone.NoNode && !m.Volume.PV.NoNode():
		return fmt.Sprintf("a node is available again for the PVC %s of %s, which was missing", m.Volume.Name, m.Name)
	case gone.Volume == "":
		return fmt.Sprintf("the PVC %s of %s, which was missing, is back", m.Volume.Name, m.Name)
	default:
		return ""
	}
}

// stopOldCluster stops all Pods of the lost cluster and its inspection Pods, and waits until they are deleted. A Pod
// that cannot terminate is force-deleted, but only if its node is deleted or out of service, or the user has confirmed
// the member.
// Invariant: an approval is recorded, and a Pod holds no data: every volume is kept.
func (w *planner) stopOldCluster(r *state.Recovery) bool {
	c, words, hint := w.c, r.Words(), reasons.NoAction
	var waiting []string
	for _, p := range c.Pods() {
		if c.Ephemeral() && !p.Finished && !p.Terminating {
			w.awaitSaving(p)
			return true
		}
		dead := nodeFenced(c, p.Node) || slices.Contains(r.Confirmed, p.Name)
		if !p.Terminating || dead && !p.Forced {
			w.propose(creation, steps.DeletePod{Name: p.Name, UID: p.UID, Why: words.Stop, Force: p.Terminating}, words.Activity,
				words.Stop)
		}
		waiting, hint = append(waiting, p.Name+onNode(c, p.Node)), cmp.Or(hint, ifOff(c, p.Node))
	}
	pods := len(waiting)
	for _, i := range c.Inspections {
		if pods == 0 && i.Confirms == r.To {
			continue
		}
		if !i.Terminating {
			w.ensure(steps.DeleteHelper{Name: i.Pod, UID: i.UID})
		}
		waiting = append(waiting, i.Pod)
	}
	for _, s := range c.GivenUp {
		waiting = append(waiting, s.Pod)
	}
	for _, o := range c.Leftovers.Foreign {
		if o.Kind == "Pod" {
			waiting = append(waiting, o.String())
		}
	}
	if len(waiting) == 0 {
		return false
	}
	w.report(reasons.Wait(words.Activity, "the old cluster is stopping: "+abbreviate(waiting)).Suggest(hint).
		Blocking(everything))
	return true
}

// replaceCAs creates new CAs, so that no member or client of the lost cluster has a valid certificate. It
// reports whether there is still something to do.
func (w *planner) replaceCAs(r *state.Recovery) bool {
	t := w.c.TLS
	if t == nil || !t.Managed || !r.Kind().Traits().ReplacesCAs {
		return false
	}
	for _, side := range []state.Side{state.PeerSide, state.ClientSide} {
		if a := t.CA(side); a.Recorded && a.Recovery != r.ID() {
			w.propose(creation, steps.SetAuthority{Side: side, Change: steps.ReplaceCA, Why: "the quorum was lost"},
				v1alpha1.ReasonRecovering, "members and clients of the lost cluster must be locked out")
			return true
		}
	}
	return false
}

// superseded reports whether a later recovery or restore has replaced the cluster that this one made.
func superseded(c *state.Cluster, r *state.Recovery) bool {
	follows := func(later *state.Recovery) bool { return state.Lineage(later.From) == state.Lineage(r.To) }
	return !r.Switched(c.Latch) && r != c.Underway() && slices.ContainsFunc(c.Recoveries, follows)
}

// concludeRecovery cleans up after the switch. Old volumes can appear after it has finished. They count as volumes of a
// superseded recovery until that has finished too.
func (w *planner) concludeRecovery(r *state.Recovery) {
	var keep []string
	for _, v := range r.Former {
		keep = append(keep, v.Name)
	}
	if len(keep) > 0 {
		w.ensure(steps.KeepFormerVolumes{Volumes: keep})
	}
	if r.Finished {
		return
	}
	for _, i := range w.c.Inspections {
		// Any other may be examining the next loss.
		if !i.Terminating && (i.Confirms == r.To || i.VolumeUID != "" && w.c.VolumeByUID(i.VolumeUID) == nil) {
			w.ensure(steps.DeleteHelper{Name: i.Pod, UID: i.UID})
		}
	}
	if r.Salvage != nil && !r.Salvage.Terminating {
		w.ensure(steps.DeleteHelper{Name: r.Salvage.Pod, UID: r.Salvage.UID})
	}
	if len(keep) == 0 && r.Salvage == nil && w.c.Etcd.Serving && w.c.Formed() {
		w.ensure(steps.FinishRecovery{Record: r.Object})
	}
}

// awaitSaving stops a recovery that would delete the Pod of an ephemeral member: it starts an empty cluster.
func (w *planner) awaitSaving(p state.Pod) {
	if left := mayServeIn(w.c, p); left > 0 {
		w.wakeAfter(left)
		w.report(reasons.Wait(v1alpha1.ReasonQuorumLost, "Pod "+p.Name+" holds data and may still start").
			Blocking(everything))
		return
	}
	w.report(reasons.Wait(v1alpha1.ReasonQuorumLost, "Pod "+p.Name+" holds data").Do(saveThenDelete(w.c, p)).
		Blocking(everything))
}
