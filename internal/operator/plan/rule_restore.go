package plan

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// restore begins what spec.restore asks for, once. The recovery rule carries it out.
// Invariant: no member of the cluster was ever launched, or the spec names the cluster whose data is replaced.
func restore(w *walk) {
	c, want := w.c, w.c.Restore
	if c.Object.Spec.Restore == nil || c.Latch == nil || c.Restored() || c.Underway() != nil {
		return
	}
	empty := !c.Latch.Formed && len(c.Latch.Launched) == 0
	switch {
	case want == nil && empty:
		w.forbid(everything, v1alpha1.ReasonRestoreRefused, "no member can start: "+c.RestoreProblem)
		w.end()
	case want == nil:
		w.wait(v1alpha1.ReasonRestoreRefused, "the restore cannot start: "+c.RestoreProblem)
	case !empty && !restoreHasConsent(c):
		w.ask(v1alpha1.ReasonRestoreRefused, "the restore cannot start because the cluster has data", "To replace its data "+
			"and keep the volumes, set spec.restore.replaces to "+resources.FormatID(c.Latch.ClusterID)+
			", or else remove spec.restore")
	default:
		begun := *want
		begun.ClusterID = c.Latch.ClusterID
		begun.ID = resources.RestoreID(begun)
		w.replaceCluster(func(w *walk) {
			w.propose(creation, BeginRecovery{Restore: &begun, Size: 1, Version: c.Version()}, v1alpha1.ReasonRestoring,
				state.RestoreWords.Asked)
		})
	}
}
