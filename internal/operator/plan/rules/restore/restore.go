// Package restore starts the restore from a backup that spec.restore asks for. Package reseed carries it out.
package restore

import (
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures/seeding"
	"github.com/quorate/quorate/internal/operator/steps"
)

// Begin starts the restore from a backup that spec.restore asks for, unless that restore has already begun. Package
// reseed carries it out.
// Invariant: no member of the cluster was ever launched, or the spec names the cluster whose data is replaced.
// Invariant: a new cluster with spec.restore never bootstraps. With ifEmpty: Start it gets its first member from a
// restore too, whose Pod writes an empty database only after the storage has answered that it holds no backup.
func Begin(w *planner.Planner) {
	c, want := w.Cluster, w.Cluster.Restore
	warnOfStaleReplacesField(w)
	if c.Latch == nil || !c.WantsRestore() || c.ActiveReseed() != nil {
		return
	}
	empty := c.NeverLaunchedMembers()
	switch {
	case want == nil && empty:
		blockStartUntilBackupIsKnown(w)
		w.End()
	case want == nil:
		w.Report(reasons.Wait(v1alpha1.ReasonRestoreRefused, "the restore cannot start: "+c.RestoreProblem).
			Suggest(c.RestoreAdvice))
	case !empty && !restores.IsApproved(c):
		w.Report(missingApproval(c))
	case want.Asked.Replaces != nil && !restores.IsApproved(c):
		refuseStaleRestore(w)
		w.End()
	default:
		begun := *want
		begun.ClusterID = c.Latch.ClusterID
		begun.ID = records.RestoreID(begun)
		seeding.PlanRestoreOrRecoveryStep(w, func(w *planner.Planner) {
			w.Propose(planner.Creation, steps.BeginRecovery{Restore: &begun, Size: 1, Version: versions.ForNewCluster(c)},
				v1alpha1.ReasonRestoring, state.KindRestore.Properties().Words.Asked)
		})
	}
}

// missingApproval is the refusal of a restore into a cluster that has data. It blocks nothing, not even a recovery.
func missingApproval(c *state.Cluster) reasons.Problem {
	if restores.NamesCluster(c) {
		return reasons.Wait(v1alpha1.ReasonRestoreRefused,
			"the restore cannot start because it could return a lock to a former holder").Do(reasons.ChooseLeasedKeys)
	}
	return reasons.Wait(v1alpha1.ReasonRestoreRefused,
		"the restore cannot start because the cluster is not new"+clusterIDMismatchSuffix(c)).
		Do(existingDataAdvice(c.Restore.Asked).With(restores.Approval(c)))
}

// existingDataAdvice is the advice for a restore that is refused because the cluster already has data: set
// spec.restore.replaces, or, for an automatic restore (ifEmpty: Start), remove a stale replaces and keep the rest.
// Applying a manifest does not remove a replaces that a patch has added.
func existingDataAdvice(spec v1alpha1.RestoreSpec) reasons.Action {
	spec.Replaces = nil
	if spec.StartsIfEmpty() {
		return reasons.RemoveStaleReplaces
	}
	return reasons.SetRestoreReplaces
}

// warnOfStaleReplacesField notes that spec.restore.replaces is left over from a one-time restore, and disables the
// automatic restore (ifEmpty: Start).
func warnOfStaleReplacesField(w *planner.Planner) {
	c, spec := w.Cluster, w.Cluster.Object.Spec.Restore
	if spec != nil && spec.Replaces != nil && ptr.Deref(spec.IfEmpty, "") == v1alpha1.IfEmptyStart &&
		c.RestoreHasBegun() && c.ActiveReseed() == nil {
		w.Report(reasons.Note(v1alpha1.ReasonAsSpecified,
			`ifEmpty: Start has no effect until you remove "replaces" and any "to" from spec.restore, which keeps the data`))
	}
}

// blockStartUntilBackupIsKnown keeps a new cluster from starting while the source of its restore is unknown.
func blockStartUntilBackupIsKnown(w *planner.Planner) {
	cause := reasons.RestoreRefused
	if w.Cluster.Object.Spec.Restore.StartsIfEmpty() {
		cause = reasons.ArchiveNotApplied
	}
	w.Report(cause.With("no member can start: " + w.Cluster.RestoreProblem).Suggest(w.Cluster.RestoreAdvice).
		Blocking(planner.Everything))
}

// refuseStaleRestore stops a one-time restore that was left in the manifest from rolling back a later cluster.
// Invariant: approval to replace one cluster is no approval to fill another with the same old data.
func refuseStaleRestore(w *planner.Planner) {
	c := w.Cluster
	w.Report(reasons.Wait(v1alpha1.ReasonRestoreRefused,
		"no member starts: this cluster is new"+clusterIDMismatchSuffix(c)+", so the data could be outdated").
		Do(reasons.ChooseRestore.With(metadata.FormatID(c.Latch.ClusterID))).Blocking(planner.Everything))
}

// clusterIDMismatchSuffix returns a clause for a message, which says that spec.restore.replaces names another cluster;
// empty if the field is not set. The caller knows that the ID does not match.
func clusterIDMismatchSuffix(c *state.Cluster) string {
	if id := c.Restore.Asked.Replaces; id != nil {
		return ", and spec.restore.replaces names another cluster (" + *id + ")"
	}
	return ""
}
