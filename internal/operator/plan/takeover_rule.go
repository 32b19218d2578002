package plan

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// beginTakeover begins the takeover that spec.adopt asks for, once. The recovery rule carries it out.
// Invariant: a new cluster with spec.adopt never bootstraps, and a cluster that may have data is never changed.
func beginTakeover(w *planner) {
	c := w.c
	switch {
	case c.Object.Spec.Adopt == nil || c.Latch == nil:
	case c.IsNew():
		begun := state.Restore{ClusterID: c.Latch.ClusterID, Adopt: originOfSpec(c.Object.Spec.Adopt)}
		begun.ID = records.RestoreID(begun)
		w.propose(creation, steps.BeginRecovery{Restore: &begun, Size: 1, Version: c.Version()}, v1alpha1.ReasonTrialCopy,
			state.TrialWords.Asked)
		w.end()
	case c.Takeover() == nil:
		w.report(reasons.TakeoverRefused.With("spec.adopt is ignored, because this cluster already has data").
			Do(reasons.RemoveAdopt))
		w.recordRule()
	case sourceOf(c).Returned:
		w.report(reasons.SourceRunning.About(metadata.FormatID(c.Takeover().Takeover.Copy.ClusterID)))
		w.recordRule()
	}
}

// previousData keeps a new cluster from starting empty next to the volumes of the etcd that it replaces, as after a
// chart has changed its dependency. Clients would take the empty cluster for their own.
func previousData(w *planner) {
	c := w.c
	if len(c.PreviousVolumes) == 0 {
		return
	}
	w.report(reasons.PreviousData.With("PVC " + abbreviate(c.PreviousVolumes)).Blocking(everything).Brief())
	w.end()
}
