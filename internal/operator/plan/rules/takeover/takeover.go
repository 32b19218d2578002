// Package takeover copies a running etcd into a new cluster (spec.adopt), and rolls that back. The running etcd is
// called the source, and the alarm that stops its writes during the copy is the fence.
package takeover

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/takeovers"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures/seeding"
	"github.com/quorate/quorate/internal/operator/steps"
)

// Begin begins the takeover that spec.adopt asks for, once. Advance carries it out.
// Invariant: a new cluster with spec.adopt never bootstraps, and a cluster that may have data is never changed.
func Begin(w *planner.Planner) {
	c := w.Cluster
	switch {
	case c.Object.Spec.Adopt == nil || c.Latch == nil:
	case c.IsNew():
		begun := state.Restore{ClusterID: c.Latch.ClusterID, Adopt: takeovers.SourceInSpec(c.Object.Spec.Adopt)}
		begun.ID = records.RestoreID(begun)
		w.Propose(planner.Creation, steps.BeginRecovery{Restore: &begun, Size: 1, Version: c.Version()},
			v1alpha1.ReasonTrialCopy, state.TrialWords.Asked)
		w.End()
	case c.Takeover() == nil:
		w.Report(reasons.TakeoverRefused.With("spec.adopt is ignored, because this cluster already has data").
			Do(reasons.RemoveAdopt))
	case takeovers.SourceOf(c).Returned:
		w.Report(reasons.SourceRunning.About(metadata.FormatID(c.Takeover().Takeover.Copy.ClusterID)))
	}
}

// Advance carries out a recorded takeover, or undoes a canceled one. Unlike a restore or a recovery, a takeover has no
// old members to stop, and waits for the user to stop the old etcd instead.
func Advance(w *planner.Planner) {
	switch r, takeover := w.Cluster.ActiveReseed(), w.Cluster.Takeover(); {
	case w.Cluster.IsTakeoverCanceled(takeover):
		seeding.DeleteVolumeHolderPod(w)
		undoTakeover(w, takeover)
		w.End()
	case r.Kind() == state.KindTakeover:
		seeding.KeepVolumeAttached(w, r)
		planTakeoverStep(w, r)
		w.End()
	case r == nil:
		blockStartWhileOldEtcdRuns(w, takeover)
	}
	w.FenceAttended = w.HasEnded()
}

// GuardPreviousData keeps a new cluster from starting empty next to the volumes of the etcd that it replaces, as after
// a chart has changed its dependency. Clients would take the empty cluster for their own.
func GuardPreviousData(w *planner.Planner) {
	c := w.Cluster
	if len(c.PreviousVolumes) == 0 {
		return
	}
	w.Report(reasons.PreviousData.With("PVC " + state.Abbreviate(c.PreviousVolumes)).Blocking(planner.Everything).Brief())
	w.End()
}
