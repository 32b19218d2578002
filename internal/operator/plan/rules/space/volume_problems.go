package space

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// reportFullVolumes reports each member that a full volume has stopped. grow is the advice for larger volumes.
func reportFullVolumes(w *planner.Planner, grow reasons.Action) {
	for _, m := range w.Cluster.Members {
		if !sizing.StoppedByFullVolume(m) {
			continue
		}
		what, do := m.Name+" stopped because its volume is full", reasons.Either(grow)
		if isFilledByNonDatabaseFiles(w.Cluster, m) {
			what += fmt.Sprintf(", although the database takes less than a quarter of its %s",
				state.FormatBytes(m.Volume.Capacity))
			do = reasons.RemoveForeignFiles.With(m.Volume.Name, grow)
		}
		w.Report(reasons.Wait(v1alpha1.ReasonVolumeFull, what).Of(m.Name).Do(do))
	}
}

// isFilledByNonDatabaseFiles reports whether the database is too small to explain the member's full volume. The member
// is down, so the size comes from its peers.
func isFilledByNonDatabaseFiles(c *state.Cluster, m state.Member) bool {
	largest := int64(0)
	for _, peer := range c.Members {
		if peer.Probe.Answered {
			largest = max(largest, peer.Probe.DBSize)
		}
	}
	return largest > 0 && largest < m.Volume.Capacity/4
}

// awaitsResizer reports whether the PVC asks for an expansion that nothing has taken up. A resizer sets a condition as
// soon as it begins. The default storage of kind, k3s and minikube has none, even if its class allows expansion.
func awaitsResizer(v state.Volume) bool {
	return v.Growing() && v.Growth.Waiting == "" && !v.Growth.Failed
}

// reportMissingResizer reports PVCs whose expansion no resizer has taken up. After a grace period it advises replacing
// the members, because a PVC's request cannot be lowered to its capacity again. It names one member at a time.
func reportMissingResizer(w *planner.Planner) {
	c := w.Cluster
	waiting := c.MembersWith(func(m state.Member) bool {
		return m.Volume != nil && !m.Volume.Terminating && awaitsResizer(*m.Volume)
	})
	takenUp := func(v state.Volume) bool { return v.Growing() && !awaitsResizer(v) }
	if len(waiting) == 0 || c.Hibernated() || isAbandonedByRecovery(c, *waiting[0].Volume) ||
		slices.ContainsFunc(volumes.InUse(c), takenUp) {
		return
	}
	do := reasons.VolumeNotExpanded.Action.With(remedy.ReplaceCommand(c, waiting[0]))
	if sizing.DownOnFullVolumes(c) {
		do = reasons.RecoverToNewVolumes.With(c.Object.Name, c.Object.Namespace)
	}
	w.Report(reasons.VolumeNotExpanded.With(state.JoinNames(waiting)).Do(do))
}
