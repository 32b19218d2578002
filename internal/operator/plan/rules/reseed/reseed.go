// Package reseed carries out a restore or a recovery: it replaces the cluster with a new one, whose first member starts
// on a volume that a helper Pod (the seed Pod) has filled with the data. That is called a reseed. The package also
// cleans up after a takeover.
package reseed

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures/seeding"
	"github.com/quorate/quorate/internal/operator/steps"
)

// CleanUp deletes the Pods that a restore, recovery or takeover no longer needs, and marks its record as finished once
// the new cluster has replaced the old one.
func CleanUp(w *planner.Planner) {
	c := w.Cluster
	if c.Latch == nil {
		reportMissingBootstrapRecord(w)
		return
	}
	for _, s := range c.OrphanedSeedPods {
		if !s.Terminating { // Invariant: it holds no data, and no cluster starts from what it writes to.
			w.Ensure(steps.DeleteHelper{Name: s.Pod, UID: s.UID})
		}
	}
	for _, r := range c.Reseeds {
		deleteLeftoverPodsOfOldCluster(w, r)
		if r.HasReplacedOldCluster(c.Latch) || isSupersededByLaterRecovery(c, r) {
			cleanUpAfterClusterSwitch(w, r)
		}
	}
}

// Advance carries out a recorded recovery or restore, in this order: no Pod of the old cluster runs; the data is on a
// new volume; the old CAs are replaced; the latch (the ConfigMap with the cluster's identity) names the new cluster. A
// restore fetches its data first and keeps the CAs. The old cluster's data does not change before the latch does, so
// deleting the record goes back to it.
func Advance(w *planner.Planner) {
	switch c, r := w.Cluster, w.Cluster.ActiveReseed(); {
	case c.Latch == nil:
	case r != nil:
		seeding.KeepVolumeAttached(w, r)
		seeding.PlanRestoreOrRecoveryStep(w, func(w *planner.Planner) { planNextStep(w, r) })
	case c.TakeoverAwaitsFirstMember(c.Takeover()) && seeding.MayStartWithDatabaseLocked(c):
		// In a takeover, a helper Pod keeps the database locked, so that the first member cannot serve until the old etcd has
		// stopped answering.
	default:
		seeding.HandOverVolume(w)
	}
}

// planNextStep plans the next step of a recovery or restore, judging only by which objects exist.
func planNextStep(w *planner.Planner, r *state.Reseed) {
	c := w.Cluster
	if cancelOrSwitchIfApprovalChanged(w, r) {
		return
	}
	if why := whyRecoveryPlanIsOutdated(c, r); why != "" {
		w.Report(reasons.Wait(v1alpha1.ReasonQuorumLost, "the recovery has stopped without losing any data: "+why).
			Do(reasons.UndoOrCancelRecovery.With(r.Object)).Within(0).Blocking(planner.Everything))
		return
	}
	switch {
	case quorumloss.SourceLost(c, r):
		reportFailedRecovery(w, r)
	case r.Kind() == state.KindRestore && restoreSpecChanged(c, r):
		seeding.CancelRestoreOrRecovery(w, r)
	case r.Kind() == state.KindRestore && restores.HasOutdatedAuthentication(c, r):
		// Invariant: the restored cluster starts with the current authentication settings. Users may have got client
		// certificates since the backup was read, so the restore starts over.
		seeding.CancelRestoreOrRecovery(w, r)
	case r.Kind() == state.KindRestore && !r.HasDataOnNewVolume(): // nothing stops before the data is there
		seeding.FillNewVolume(w, r)
	case stopOldCluster(w, r):
	case reinspectSurvivorLogs(w, r):
	case quorumloss.SourceFailure(c, r) != "" && r.HasVolume() && r.SeedPod.Spec == jobs.HelperSpec(jobs.SeedPod(c, *r)):
		reportFailedRecovery(w, r)
	case !r.Empty() && !r.HasDataOnNewVolume():
		seeding.FillNewVolume(w, r)
	case replaceCAs(w, r):
	default:
		// Invariant: no Pod of the lost cluster exists. If the new volume has data, it is recorded as used, so that its
		// member can never start empty. The bootstrap ConfigMap is updated only at the resourceVersion that an uncached read
		// returned.
		w.Propose(planner.Creation, steps.SwitchCluster{ReseedID: r.ID(), Empty: r.Empty()}, r.MessageParts().Activity,
			seeding.DescribeNewClusterData(r))
	}
}

// restoreSpecChanged reports whether spec.restore now asks for other data than the running restore. Until the backup
// has been read, a change of the etcd version or of the EtcdArchive also counts.
func restoreSpecChanged(c *state.Cluster, r *state.Reseed) bool {
	spec := c.Object.Spec.Restore
	if !r.RequestedBy(spec) || r.Restore.Asked.StartsIfEmpty() != spec.StartsIfEmpty() {
		return true
	}
	// Invariant: the current spec.restore.leasedKeys decides whether the restored data includes the keys that have a
	// lease. If that field has been edited, the restore starts over.
	if r.Restore.Asked.DropsLeasedKeys() != spec.DropsLeasedKeys() {
		return true
	}
	archiveChanged := c.Restore != nil && !equality.Semantic.DeepEqual(c.Restore.Archive, r.Restore.Archive)
	versionChanged := r.Version != versions.ForNewCluster(c) && (!r.VersionFromData || !member.VersionFollowsData(c))
	return !r.HasDataOnNewVolume() && (versionChanged || archiveChanged)
}

// deleteLeftoverPodsOfOldCluster deletes Pods that were started for the lost cluster after it was abandoned, because
// they occupy the new cluster's Pod names. Invariant: the approval is recorded, and their data stays on the volumes.
func deleteLeftoverPodsOfOldCluster(w *planner.Planner, r *state.Reseed) {
	for _, p := range r.Strays {
		if !p.Terminating {
			w.Ensure(steps.DeleteHelper{Name: p.Name, UID: p.UID})
		}
		w.Report(reasons.Wait(r.MessageParts().Activity, "Pod "+p.Name+" of the old cluster is stopping").About(p.Name))
	}
}

// reportMissingBootstrapRecord stops everything if the ConfigMap with the cluster's identity was deleted during a
// restore, recovery or takeover. Nothing then shows whether the old or the new cluster is current, and a bootstrap
// could start either one empty.
func reportMissingBootstrapRecord(w *planner.Planner) {
	for _, r := range w.Cluster.Reseeds {
		if r.Finished {
			continue
		}
		advice := reasons.RecreateRecord
		left := w.Cluster.Leftovers
		if len(w.Cluster.Members)+len(left.Pods)+len(volumes.WithoutRemovedMembers(left.Volumes))+len(left.Foreign) == 0 {
			advice = reasons.RecreateRecordOrStartEmpty.With(r.Object)
		}
		w.Report(reasons.Wait(v1alpha1.ReasonQuorumLost,
			"ConfigMap "+metadata.LatchName(w.Cluster.Object.Name)+" was deleted during a "+r.MessageParts().Name).Do(advice).
			Blocking(planner.Everything))
		w.End()
		return
	}
}

// whyRecoveryPlanIsOutdated says what has changed since the user approved the recovery: a missing member is back, a
// survivor's log differs, or the chosen volume has changed. It is empty if nothing has. The other facts behind the
// recovery plan are not checked again.
func whyRecoveryPlanIsOutdated(c *state.Cluster, r *state.Reseed) string {
	for _, gone := range r.Loss.Missing {
		if why := describeReturnOfMissingMember(c, gone); why != "" {
			return why
		}
	}
	if r.HasDataOnNewVolume() || quorumloss.SourceLost(c, r) {
		return ""
	}
	source := r.Loss.ChosenSource()
	if why := describeChangedLog(c, r); why != "" || source == nil || source.Volume == nil {
		return why
	}
	switch chosen, v := source.Volume, c.VolumeByUID(source.Volume.VolumeUID); {
	case v == nil:
		return fmt.Sprintf("the PVC %s, whose data was chosen, is missing", chosen.Volume)
	case v.WhyUnusable() != "", v.IsReboundToOtherPV() != chosen.Rebound,
		chosen.PersistentVolume != "" && v.PersistentVolume != chosen.PersistentVolume:
		return fmt.Sprintf("the PVC %s, whose data was chosen, has changed", chosen.Volume)
	}
	return ""
}

// describeReturnOfMissingMember says what has come back of a member that was missing; empty when nothing has.
func describeReturnOfMissingMember(c *state.Cluster, gone state.MissingVoter) string {
	m := c.MemberByID(gone.MemberID)
	switch {
	case m == nil:
		return ""
	case m.Probe.Answered && m.Probe.MemberID == m.ID && (!gone.Inspected || c.Etcd.Serving):
		return fmt.Sprintf("%s, which was missing, is responding", m.Name)
	case m.Volume == nil || m.Volume.WhyUnusable() != "":
		return ""
	case gone.NoNode && !m.Volume.PV.HasNoNodeToAttach():
		return fmt.Sprintf("a node is available again for the PVC %s of %s, which was missing", m.Volume.Name, m.Name)
	case gone.Volume == "":
		return fmt.Sprintf("the PVC %s of %s, which was missing, is back", m.Volume.Name, m.Name)
	default:
		return ""
	}
}

// stopOldCluster stops all Pods of the lost cluster and its inspection Pods, and waits until they are deleted. A Pod
// that cannot terminate is force-deleted, but only if its node is deleted or out of service, or the user has confirmed
// that the member is gone. The result is true while a Pod remains.
// Invariant: an approval is recorded, and a Pod holds no data: every volume is kept.
func stopOldCluster(w *planner.Planner, r *state.Reseed) bool {
	c, words, hint := w.Cluster, r.MessageParts(), reasons.NoAction
	var waiting []string
	for _, p := range c.Pods() {
		if c.Ephemeral() && !p.Finished && !p.Terminating {
			askToSaveEphemeralData(w, p)
			return true
		}
		dead := nodes.KnownToBeDown(c, p.Node) || slices.Contains(r.Confirmed, p.Name)
		if !p.Terminating || (dead && !p.Forced) {
			w.Propose(planner.Creation, steps.DeletePod{Name: p.Name, UID: p.UID, Why: words.Stop, Force: p.Terminating},
				words.Activity, words.Stop)
		}
		waiting, hint = append(waiting, p.Name+nodes.DescribeIfDown(c, p.Node)), cmp.Or(hint, nodes.DeadNodeAdvice(c, p.Node))
	}
	pods := len(waiting)
	for _, i := range c.Inspections {
		if pods == 0 && i.Confirms == r.To {
			continue
		}
		if !i.Terminating {
			w.Ensure(steps.DeleteHelper{Name: i.Pod, UID: i.UID})
		}
		waiting = append(waiting, i.Pod)
	}
	for _, s := range c.OrphanedSeedPods {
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
	w.Report(reasons.Wait(words.Activity, "the old cluster is stopping: "+state.Abbreviate(waiting)).Suggest(hint).
		Blocking(planner.Everything))
	return true
}

// replaceCAs creates new CAs, so that no member or client of the lost cluster has a valid certificate. It
// reports whether there is still something to do.
func replaceCAs(w *planner.Planner, r *state.Reseed) bool {
	t := w.Cluster.TLS
	if t == nil || !t.Managed || !r.Kind().Properties().ReplacesCAs {
		return false
	}
	for _, side := range []state.Side{state.PeerSide, state.ClientSide} {
		if a := t.CA(side); a.Recorded && a.Recovery != r.ID() {
			if w.Cluster.ClockSkew != 0 { // a CA that is not valid yet would never be replaced
				w.Report(reasons.Wait(v1alpha1.ReasonRecovering, "the new CAs are created once the clock is corrected").
					Blocking(planner.Everything))
				return true
			}
			w.Propose(planner.Creation, steps.SetAuthority{Side: side, Change: steps.ReplaceCA, Why: "the quorum was lost"},
				v1alpha1.ReasonRecovering, "members and clients of the lost cluster must be locked out")
			return true
		}
	}
	return false
}

// isSupersededByLaterRecovery reports whether a later recovery or restore has replaced the cluster that r created.
func isSupersededByLaterRecovery(c *state.Cluster, r *state.Reseed) bool {
	follows := func(later *state.Reseed) bool { return state.BaseToken(later.From) == state.BaseToken(r.To) }
	return !r.HasReplacedOldCluster(c.Latch) && r != c.ActiveReseed() && slices.ContainsFunc(c.Reseeds, follows)
}

// cleanUpAfterClusterSwitch cleans up once a restore, recovery or takeover has replaced the old cluster: it keeps the
// old volumes, deletes the helper Pods, and marks the record as finished. Old volumes can still appear after that.
// Until a later recovery has finished too, such volumes count as belonging to the recovery that it replaced.
func cleanUpAfterClusterSwitch(w *planner.Planner, r *state.Reseed) {
	var keep []string
	for _, v := range r.Former {
		keep = append(keep, v.Name)
	}
	if len(keep) > 0 {
		w.Ensure(steps.KeepFormerVolumes{Volumes: keep})
	}
	if r.Finished {
		return
	}
	for _, i := range w.Cluster.Inspections {
		// Any other inspection Pod may belong to a later quorum loss.
		if !i.Terminating && (i.Confirms == r.To || (i.VolumeUID != "" && w.Cluster.VolumeByUID(i.VolumeUID) == nil)) {
			w.Ensure(steps.DeleteHelper{Name: i.Pod, UID: i.UID})
		}
	}
	if r.SeedPod != nil && !r.SeedPod.Terminating {
		w.Ensure(steps.DeleteHelper{Name: r.SeedPod.Pod, UID: r.SeedPod.UID})
	}
	if len(keep) == 0 && r.SeedPod == nil && w.Cluster.Etcd.Serving && w.Cluster.Formed() {
		w.Ensure(steps.FinishRecovery{Record: r.Object})
	}
}

// askToSaveEphemeralData holds a recovery while the Pod of an ephemeral member still has data, and says how to save
// that data. The recovery would delete the Pod and start an empty cluster.
func askToSaveEphemeralData(w *planner.Planner, p state.Pod) {
	if left := quorumloss.RemainingStartupTime(w.Cluster, p); left > 0 {
		w.WakeAfter(left)
		w.Report(reasons.Wait(v1alpha1.ReasonQuorumLost, "Pod "+p.Name+" holds data and may still start").
			Blocking(planner.Everything))
		return
	}
	w.Report(reasons.Wait(v1alpha1.ReasonQuorumLost, "Pod "+p.Name+" holds data").Do(remedy.SaveDataAdvice(w.Cluster, p)).
		Blocking(planner.Everything))
}
