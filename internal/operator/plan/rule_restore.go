package plan

import (
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// restore begins what spec.restore asks for, once: by the way of a recovery, whose data comes from an archive.
// Invariant: no member of the cluster was ever launched, or the spec names the very cluster whose data is replaced.
func restore(w *walk) {
	c, want := w.c, w.c.Restore
	if c.Object.Spec.Restore == nil || c.Latch == nil || c.Restored() {
		return
	}
	id := resources.FormatID(c.Latch.ClusterID)
	empty := !c.Latch.Formed && len(c.Latch.Launched) == 0
	switch {
	case want == nil && empty:
		w.forbid(everything, v1alpha1.ReasonRestoreRefused, "no member can start: "+c.RestoreProblem)
		w.end()
	case want == nil:
		w.wait(v1alpha1.ReasonRestoreRefused, "the restore cannot start: "+c.RestoreProblem)
	case !empty && ptr.Deref(want.Asked.Replaces, "") != id:
		w.ask(v1alpha1.ReasonRestoreRefused, "the restore cannot start because the cluster has data", "To replace its data "+
			"and keep the volumes, set spec.restore.replaces to "+id+", or else remove spec.restore")
	default:
		begun := *want
		begun.ClusterID = c.Latch.ClusterID
		begun.ID = resources.RestoreID(begun)
		w.propose(creation, BeginRecovery{Restore: &begun, Size: 1, Version: c.Version()}, v1alpha1.ReasonRestoring,
			state.RestoreWords.Asked)
		w.end()
	}
}
