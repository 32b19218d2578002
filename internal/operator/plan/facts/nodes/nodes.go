// Package nodes says what the state of a Kubernetes node means for the member on it.
package nodes

import (
	"strings"
	"time"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
)

// IsDeleted reports whether the node no longer exists.
func IsDeleted(c *state.Cluster, node string) bool {
	_, exists := c.Nodes[node]
	return c.Nodes != nil && !exists
}

// KnownToBeDown reports whether nothing can be running on the node: it does not exist, or it is tainted as out of
// service.
func KnownToBeDown(c *state.Cluster, node string) bool {
	n, exists := c.Nodes[node]
	return node != "" && c.Nodes != nil && (!exists || n.OutOfService)
}

// IsCordoned reports whether the member's node is unschedulable, which usually means that it is about to be drained.
func IsCordoned(c *state.Cluster, m state.Member) bool {
	return m.Pod != nil && c.Nodes[m.Pod.Node].Unschedulable
}

// RequiredNode names the node that a new Pod must return to. The old Pod may still be running there if the node is not
// ready and has no out-of-service taint, unless its stop was confirmed before. A takeover's first member starts while
// the source still answers, so it must run where it sees the lock of the holder Pod, which keeps its volume attached.
func RequiredNode(c *state.Cluster, m state.Member) string {
	if m.Volume == nil {
		return ""
	}
	if n, known := c.Nodes[m.Volume.Node]; known && !n.Ready && !n.OutOfService && !MemberKnownStopped(m) {
		return m.Volume.Node
	}
	if c.Holder.KeepsAttached(m.Volume) && c.Holder.Locks {
		return nodeThatFilledVolume(c, m)
	}
	return ""
}

// PreferredNode names the node on which a new Pod starts soonest. The node is only preferred, because a Pod's affinity
// cannot be changed, and the Cluster Autoscaler never removes a node whose Pod can run nowhere else.
func PreferredNode(c *state.Cluster, m state.Member) string {
	if m.Volume == nil || RequiredNode(c, m) != "" {
		return ""
	}
	return nodeThatFilledVolume(c, m)
}

// DescribeIfDown returns a phrase such as " on node a, which is not ready", to append to a sentence about a Pod. It is
// empty if the node is ready or unknown.
func DescribeIfDown(c *state.Cluster, node string) string {
	switch n, known := c.Nodes[node]; {
	case !known || n.Ready:
		return ""
	case n.OutOfService:
		return " on node " + node + ", which is out of service"
	default:
		return " on node " + node + ", which is not ready"
	}
}

// DeadNodeAdvice is the advice for a Pod that its node cannot terminate; empty if the node can.
func DeadNodeAdvice(c *state.Cluster, node string) reasons.Action {
	if n, known := c.Nodes[node]; !known || n.Ready || n.OutOfService {
		return reasons.NoAction
	}
	return reasons.TaintDeadNode.With(node)
}

// WhyNoNodeForVolume says that an evicted member cannot come back for now, because its volume can only be attached to
// nodes that are cordoned, not ready, or excluded by the spec. It is empty if the member can, or if that is unknown. A
// learner has nothing that the voters lack, so another learner is added where it can run.
func WhyNoNodeForVolume(c *state.Cluster, m state.Member) string {
	v := m.Volume
	if v == nil || v.Node == "" || m.Pod == nil || m.Pod.Node != "" || v.PV == nil || !v.PV.Searched ||
		len(v.PV.Hosts) == 0 {
		return ""
	}
	switch hosts := " (" + strings.Join(v.PV.Hosts, ", ") + ")"; {
	case v.PV.Excluded:
		return "its volume can be attached only to nodes that spec.podTemplate does not allow" + hosts
	case !c.CanAttachElsewhere(v, ""):
		return "its volume can be attached only to nodes that are currently unschedulable" + hosts
	default:
		return ""
	}
}

// AdmissionPause is how long after its creation a Pod that its node rejected is recreated.
const AdmissionPause = 30 * time.Second

// RejectedPodRetryIn is how much longer to wait before recreating a Pod that its node rejected; 0 for a Pod that ran or
// may run. A kubelet rejects a Pod immediately (such as OutOfcpu, NodeAffinity, UnexpectedAdmissionError), and the
// scheduler may well send the next Pod to the same node. A large clock skew relative to Kubernetes causes no pause.
func RejectedPodRetryIn(c *state.Cluster, p state.Pod) time.Duration {
	age := c.Now.Sub(p.Created)
	if !p.Finished || p.LastExit != nil || p.Restarts > 0 || age.Abs() >= AdmissionPause {
		return 0
	}
	return AdmissionPause - age
}

// AcceptsNewPods reports whether new Pods can be scheduled on the node. It is also true if the operator may not read
// nodes.
func AcceptsNewPods(c *state.Cluster, node string) bool {
	return c.Nodes == nil || c.Nodes[node].TakesPods()
}

// FirstNodeTime is how long the first member of a new cluster waits for the node on which its volume was filled.
const FirstNodeTime = 10 * time.Second

// nodeThatFilledVolume returns the node on which the first member's volume was filled by a restore, recovery or
// takeover, while the holder Pod keeps the volume attached there. Without a holder Pod, a takeover still prefers that
// node, which has the image. It is empty for any other member.
func nodeThatFilledVolume(c *state.Cluster, m state.Member) string {
	node := ""
	switch r := c.Takeover(); {
	case c.Holder.KeepsAttached(m.Volume):
		node = c.Holder.Node
	case r != nil && r.HasReplacedOldCluster(c.Latch) && !r.Finished && c.Now.Sub(c.Latch.Since) < FirstNodeTime &&
		m.ID == records.SeededMember(c.Object, *r).MemberID:
		node = m.Volume.Node
	}
	if !AcceptsNewPods(c, node) {
		return ""
	}
	return node
}

// ReadinessReliableSince returns the time from which a node's NotReady condition says something about that node: the
// time since which another node has been ready, in the given zone if the zone has a ready node. After an outage of the
// API server, all nodes are marked as not ready, although their members keep serving. And the nodes of a zone come back
// one by one.
func ReadinessReliableSince(c *state.Cluster, zone string) time.Time {
	if !c.Etcd.Serving {
		return time.Time{}
	}
	since := c.Now.Truncate(time.Minute).Add(time.Minute) // in steps, because the status shows it
	zoneIsUp := false
	for _, n := range c.Nodes {
		zoneIsUp = zoneIsUp || (n.Ready && n.Zone == zone)
	}
	for _, n := range c.Nodes {
		if n.Ready && (n.Zone == zone || !zoneIsUp) && n.ReadySince.Before(since) {
			since = n.ReadySince
		}
	}
	return since
}
