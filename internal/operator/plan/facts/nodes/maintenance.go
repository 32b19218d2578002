package nodes

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// InMaintenance reports whether the member's absence is planned: its node is cordoned, or was when it was last ready.
// An out-of-service taint says that the node has failed after all.
func InMaintenance(c *state.Cluster, m state.Member) bool {
	n := c.Nodes[m.NodeName()]
	return !n.OutOfService && (n.Unschedulable || (m.Volume != nil && m.Volume.NodeDrain.Cordoned))
}

// NodeWaitTimeout is how long the member may wait for a node before it counts as lost.
// Invariant: ordinary maintenance replaces no member.
func NodeWaitTimeout(c *state.Cluster, m state.Member) time.Duration {
	holdsData := m.Volume != nil && !m.Learner
	if (ZoneIsDown(c, m) && holdsData && len(c.Etcd.Alarms) == 0) || InMaintenance(c, m) {
		return member.RepairAfterMaintenance(c.Object)
	}
	return member.RepairAfter(c.Object)
}

// ZoneIsDown reports whether the member's zone has several nodes, of which none is ready. Zones come back, and every
// cluster would otherwise copy its data at the same time, and end with a majority in one zone.
func ZoneIsDown(c *state.Cluster, m state.Member) bool {
	own := c.Nodes[m.NodeName()]
	return !own.OutOfService && c.ZoneIsDown(own.Zone)
}

// ZoneOutageLasts reports whether the member's zone is down, or was and has had no ready node since. A cloud deletes
// the Nodes of such a zone, and the last Node would look like a hung node.
func ZoneOutageLasts(c *state.Cluster, m state.Member) bool {
	zone := c.Nodes[m.NodeName()].Zone
	_, ready := c.CountNodesIn(zone)
	wasDown := m.Volume != nil && m.Volume.NodeDrain.ZoneDown
	return c.ZoneIsDown(zone) || (wasDown && ready == 0)
}

// MemberKnownStopped reports whether the member is known not to run on its last node. If the member's pending Pod is
// not pinned to that node, it was created while the node was ready, so the kubelet had stopped the previous Pod.
func MemberKnownStopped(m state.Member) bool {
	if m.Volume == nil || m.Peer == state.PeerActive || (m.Pod != nil && m.Pod.Node != "") {
		return false
	}
	return m.Volume.NodeDrain.Stopped || (m.Pod != nil && m.Pod.Pinned == "")
}
