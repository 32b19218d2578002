package plan

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// inMaintenance reports whether the member's absence is planned: its node is cordoned, or was when it was last ready.
// An out-of-service taint says that the node has failed after all.
func inMaintenance(c *state.Cluster, m state.Member) bool {
	n := c.Nodes[m.NodeName()]
	return !n.OutOfService && (n.Unschedulable || m.Volume != nil && m.Volume.Drain.Cordoned)
}

// nodePatience is how long the member may wait for a node before it counts as lost.
// Invariant: ordinary maintenance replaces no member.
func nodePatience(c *state.Cluster, m state.Member) time.Duration {
	if inMaintenance(c, m) {
		return member.RepairAfterMaintenance(c.Object)
	}
	return member.RepairAfter(c.Object)
}

// stopConfirmed reports whether the member is known not to run on its last node. A Pod that is not pinned was created
// while that node was ready, so its kubelet had stopped the Pod before it.
func stopConfirmed(m state.Member) bool {
	if m.Volume == nil || m.Peer == state.PeerActive || m.Pod != nil && m.Pod.Node != "" {
		return false
	}
	return m.Volume.Drain.Stopped || m.Pod != nil && m.Pod.Pinned == ""
}

// drainRecord returns what the member's PVC should record about its node, which may later be down or deleted. It
// reports false if the PVC records that already.
func drainRecord(c *state.Cluster, m state.Member) (steps.RecordDrain, bool) {
	if m.Volume == nil || m.Volume.Terminating {
		return steps.RecordDrain{}, false
	}
	drain, placed := m.Volume.Drain, m.Pod != nil && m.Pod.Node != ""
	if n := c.Nodes[m.NodeName()]; n.Ready {
		// A member that gets a new Pod at once, as in a rollout, is not worth two writes.
		staysAway := m.Pod == nil && c.Hibernated() || m.Pod != nil && m.Pod.Waiting != ""
		drain.Cordoned, drain.Stopped = n.Unschedulable, drain.Stopped || staysAway && m.Peer != state.PeerActive
	}
	drain.Stopped = drain.Stopped && !placed
	return steps.RecordDrain{Volume: m.Volume.Name, Drain: drain}, drain != m.Volume.Drain
}
