package certificates

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
)

// lostCAAdvice is the advice for when no certificate that the members accept can be restored. A new CA is created
// only after no Pod trusts the old one, so a Pod that cannot terminate would keep all others from starting.
func lostCAAdvice(c *state.Cluster) reasons.Action {
	if c.Ephemeral() {
		return reasons.KeepPods.With(reasons.CopyData)
	}
	if names := membersWithDataOnlyInPods(c); len(names) > 0 {
		return reasons.KeepPodsOf.With(reasons.CopyData, state.Abbreviate(names))
	}
	if why := whyCannotRestartAllPods(c); why != "" {
		return reasons.AwaitJointRestart.With(why)
	}
	return reasons.DeleteAllPods
}

// membersWithDataOnlyInPods names the members whose data would be lost or inaccessible after their Pods stop.
func membersWithDataOnlyInPods(c *state.Cluster) []string {
	var names []string
	for _, m := range c.Members {
		if (m.Pod != nil || m.Volume != nil) && health.WhyLostIfPodStops(c, m) != "" {
			names = append(names, m.Name)
		}
	}
	for _, p := range c.Leftovers.Pods {
		if remedy.PodHoldsDeletedPVC(c, p) {
			names = append(names, p.Name)
		}
	}
	return names
}

// whyCannotRestartAllPods says which Pod could not terminate now, or which member could not restart on its volume;
// empty if all could.
func whyCannotRestartAllPods(c *state.Cluster) string {
	for _, p := range c.Pods() {
		if n, known := c.Nodes[p.Node]; known && !n.Ready && !n.OutOfService {
			return p.Name + " runs on node " + p.Node + ", which is not ready"
		}
	}
	for _, m := range c.Members {
		unusable := c.HasForeignObject("Pod", m.Name) ||
			c.HasForeignObject("PersistentVolumeClaim", metadata.VolumeName(c.Object.Name, m.Slot, m.ID))
		switch {
		case unusable:
			return "an object that " + m.Name + " needs cannot be read"
		case m.Pod == nil:
		case m.Volume.Retired || m.Volume.IsReboundToOtherPV():
			return "the PVC " + m.Volume.Name + " no longer belongs to " + m.Name
		case nodes.IsCordoned(c, m) && !c.CanAttachElsewhere(m.Volume, m.Pod.Node):
			return "node " + m.Pod.Node + " of " + m.Name + " is cordoned"
		case m.Volume.PV != nil && m.Volume.PV.Excluded, templates.FitsNoNode(c, m):
			return m.Name + " would not start again: " + templates.WhyUnschedulable(c, m)
		}
	}
	return ""
}
