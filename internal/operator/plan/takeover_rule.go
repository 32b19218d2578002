package plan

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// beginTakeover begins the takeover that spec.adopt asks for, once. Advance carries it out.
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
	case sourceOf(c).Returned:
		w.report(reasons.SourceRunning.About(metadata.FormatID(c.Takeover().Takeover.Copy.ClusterID)))
	}
}

// carryOutTakeover carries out a recorded takeover, or undoes a canceled one. Unlike other reseeds, a takeover has no
// old members of its own, and waits for the source to stop instead.
func carryOutTakeover(w *planner) {
	switch r, takeover := w.c.Underway(), w.c.Takeover(); {
	case w.c.Canceled(takeover):
		w.deleteHolder()
		w.undoTakeover(takeover)
		w.end()
	case r.Kind() == state.KindTakeover:
		w.holdVolume(r)
		w.advanceTakeover(r)
		w.end()
	case r == nil:
		w.holdFirstMember(takeover)
	}
	w.FenceAttended = w.hasEnded()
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
