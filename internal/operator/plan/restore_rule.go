package plan

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// restore begins what spec.restore asks for, once. Package reseed carries it out.
// Invariant: no member of the cluster was ever launched, or the spec names the cluster whose data is replaced.
// Invariant: a new cluster with spec.restore never bootstraps. With ifEmpty: Start it gets its first member from a
// restore too, whose Pod writes an empty database only after the storage has answered that it holds no backup.
func restore(w *planner) {
	c, want := w.c, w.c.Restore
	w.warnOfLocks()
	if c.Latch == nil || !c.WantsRestore() || c.Underway() != nil {
		return
	}
	empty := c.NeverLaunched()
	switch {
	case want == nil && empty:
		w.awaitArchive()
		w.end()
	case want == nil:
		w.report(reasons.Wait(v1alpha1.ReasonRestoreRefused, "the restore cannot start: "+c.RestoreProblem).
			Suggest(c.RestoreAdvice))
	case !empty && !restoreHasConsent(c):
		w.report(reasons.Wait(v1alpha1.ReasonRestoreRefused,
			"the restore cannot start because the cluster is not new"+otherCluster(c)).
			Do(reasons.SetRestoreReplaces.With(metadata.FormatID(c.Latch.ClusterID), lockWarning(c))))
	case want.Asked.Replaces != nil && !restoreHasConsent(c):
		w.refuseStaleRestore()
		w.end()
	default:
		begun := *want
		begun.ClusterID = c.Latch.ClusterID
		begun.ID = records.RestoreID(begun)
		w.replaceCluster(func(w *planner) {
			w.propose(creation, steps.BeginRecovery{Restore: &begun, Size: 1, Version: newClusterVersion(c)},
				v1alpha1.ReasonRestoring, state.KindRestore.Traits().Words.Asked)
		})
	}
}

// lockWarning returns what a restore in place does to locks, unless the spec has chosen. The operator reads no keys, so
// only the plugin can list them.
func lockWarning(c *state.Cluster) string {
	if spec := c.Object.Spec.Restore; spec == nil || spec.LeasedKeys != nil || !c.Formed() {
		return ""
	}
	return " (without leasedKeys: Drop, locks return to old holders)"
}

// warnOfLocks keeps the warning in the status from the start of a restore in place until spec.restore is removed.
func (w *planner) warnOfLocks() {
	if lockWarning(w.c) != "" && w.c.Restored() && w.c.Object.Spec.Restore.Replaces != nil {
		w.report(reasons.Note(v1alpha1.ReasonAsSpecified, "spec.restore.leasedKeys is not set").
			Then("The restore therefore includes keys with a lease, which can return a lock to a former holder"))
	}
}

// awaitArchive keeps a new cluster from starting while the source of its restore is unknown.
func (w *planner) awaitArchive() {
	cause := reasons.RestoreRefused
	if w.c.Object.Spec.Restore.StartsIfEmpty() {
		cause = reasons.ArchiveNotApplied
	}
	w.report(cause.With("no member can start: " + w.c.RestoreProblem).Suggest(w.c.RestoreAdvice).Blocking(everything))
}

// refuseStaleRestore stops a one-time restore that was left in the manifest from rolling back a later cluster.
// Invariant: consent to replace one cluster is no consent to fill another with the same old data.
func (w *planner) refuseStaleRestore() {
	c := w.c
	w.report(reasons.Wait(v1alpha1.ReasonRestoreRefused,
		"no member starts: this cluster is new"+otherCluster(c)+", so the data could be outdated").
		Do(reasons.ChooseRestore.With(metadata.FormatID(c.Latch.ClusterID))).Blocking(everything))
}

// otherCluster continues a sentence if spec.restore.replaces is set. The caller knows that it does not match.
func otherCluster(c *state.Cluster) string {
	if id := c.Restore.Asked.Replaces; id != nil {
		return ", and spec.restore.replaces names another cluster (" + *id + ")"
	}
	return ""
}
