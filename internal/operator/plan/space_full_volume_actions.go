package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// reportFullVolumes reports each member that a full volume has stopped. grow is the advice for larger volumes.
func (w *planner) reportFullVolumes(grow reasons.Action) {
	for _, m := range w.c.Members {
		if !stoppedByFullVolume(m) {
			continue
		}
		what, do := m.Name+" stopped because its volume is full", reasons.Either(grow)
		if mostlyOtherFiles(w.c, m) {
			what += fmt.Sprintf(", although the database takes less than a quarter of its %s",
				state.FormatBytes(m.Volume.Capacity))
			do = reasons.RemoveForeignFiles.With(m.Volume.Name, grow)
		}
		w.report(reasons.Wait(v1alpha1.ReasonVolumeFull, what).Of(m.Name).Do(do))
	}
}

// mostlyOtherFiles reports whether the database is too small to explain the member's full volume. The member is down,
// so the size comes from its peers.
func mostlyOtherFiles(c *state.Cluster, m state.Member) bool {
	largest := int64(0)
	for _, peer := range c.Members {
		if peer.Probe.Answered {
			largest = max(largest, peer.Probe.DBSize)
		}
	}
	return largest > 0 && largest < m.Volume.Capacity/4
}
