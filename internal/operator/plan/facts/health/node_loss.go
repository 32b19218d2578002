package health

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
)

// lossByMissingNode is the loss of a member whose volume cannot be attached to any existing node. A zonal volume may
// still get one, but an autoscaler only adds a node for a pending Pod.
func lossByMissingNode(c *state.Cluster, m state.Member) Loss {
	switch p := m.Pod; {
	case m.Volume == nil || !m.Volume.PV.NoNode():
		return Loss{}
	case !m.Volume.PV.Zonal:
		return Loss{Why: m.Volume.WhyAtRisk()}
	case p == nil || p.Node != "":
		return Loss{} // a new Pod is created first, once the old one is deleted
	default:
		return Loss{Why: m.Volume.WhyAtRisk(), CountsAt: awaitedSince(c, m).Add(nodePatience(c, m)), Kept: isKept(c, m)}
	}
}

// awaitedSince is when the member's Pod began waiting for a node that does not exist.
func awaitedSince(c *state.Cluster, m state.Member) time.Time {
	if gone := c.GoneSince[m.Volume.Node]; gone.After(m.Pod.AwaitedSince()) {
		return gone
	}
	return m.Pod.AwaitedSince()
}

// lossByDeadNode is the loss of a member whose node is not ready and whose volume cannot be attached elsewhere: either
// no other node can attach it, or nothing confirms that the member has stopped.
func lossByDeadNode(c *state.Cluster, m state.Member) Loss {
	name := m.NodeName()
	n, exists := c.Nodes[name]
	if !exists || n.Ready || n.NotReadySince.IsZero() || m.Probe.Answered {
		return Loss{}
	}
	since := n.NotReadySince
	if reliable := nodes.ReadinessReliableSince(c, n.Zone); !n.OutOfService && reliable.After(since) {
		since = reliable
	}
	if m.Pod != nil && m.Pod.Node == "" && !n.OutOfService && m.Pod.AwaitedSince().After(since) {
		since = m.Pod.AwaitedSince() // time spent hibernated does not count
	}
	l := Loss{CountsAt: since.Add(nodePatience(c, m)), unconfirmed: !n.OutOfService, Kept: isKept(c, m)}
	switch {
	case c.Ephemeral():
		l.Why = "its data is on node " + name + ", which is not ready"
	case !n.OutOfService && !nodes.StopConfirmed(m):
		l.Why = "its node " + name + " is not ready and still holds its volume"
	case c.CanAttachElsewhere(m.Volume, name):
		return Loss{}
	case !n.OutOfService:
		l.Why = "its node " + name + " is not ready, and no other node can attach its volume"
	default:
		l.Why = "its node " + name + " is out of service, and no other node can attach its volume"
	}
	return l
}

// nodePatience is how long a member may lack its node.
func nodePatience(c *state.Cluster, m state.Member) time.Duration {
	if ReplacedWithoutRoom(c, m) {
		return member.RepairAfterMaintenance(c.Object)
	}
	return nodes.Patience(c, m)
}

// ReplacedWithoutRoom reports whether a member that lacks its node is replaced in the end, although no existing node
// could run the new member. An autoscaler adds a node only for a pending Pod.
func ReplacedWithoutRoom(c *state.Cluster, m state.Member) bool {
	return lacksRoom(c, m) && !isKept(c, m)
}

// lacksRoom reports whether a voter's volume may return, and no existing node could run its replacement. An alarm can
// only be cleared without it. An out-of-service taint gives up a local volume, but not a zonal one.
func lacksRoom(c *state.Cluster, m state.Member) bool {
	v := m.Volume
	if !c.NoRoom || v == nil || v.Retired {
		return false
	}
	mayReturn := !c.Nodes[m.NodeName()].OutOfService || v.PV.IsZonal()
	wanted := m.Started && !m.Learner && c.VoterCount() <= c.Replicas()
	return mayReturn && wanted && len(c.Etcd.Alarms) == 0
}

// isKept reports whether the wait for room has no end. With manual repair, a longer wait would only delay the report.
// Invariant: no local volume that may return is given up for a replacement that cannot start, and no volume for a
// replacement that a new node would not help, because it lacks a volume or needs the same absent zone.
func isKept(c *state.Cluster, m state.Member) bool {
	if !lacksRoom(c, m) {
		return false
	}
	requiresZone := slices.ContainsFunc(member.Separation(c.Object), member.SeparatesZones)
	return !m.Volume.PV.IsZonal() || c.NoSpareVolume || (requiresZone && zoneIsAway(c, m)) || !IsReplaceable(c, m)
}

// zoneIsAway reports whether the member's zone seems unable to provide a node: it is down, or the member's own Pod
// would take any node there, and so has asked an autoscaler already.
func zoneIsAway(c *state.Cluster, m state.Member) bool {
	takesAnyNode := nodes.StopConfirmed(m) || c.Nodes[m.NodeName()].OutOfService || m.Volume.PV.NoNode()
	return nodes.ZoneOutageLasts(c, m) || takesAnyNode
}

// NodeGrace is how long after its creation the pending Pod of a voter needs no administrator, because its node is in
// maintenance or it is going to be replaced without room. It is 0 for any other member.
func NodeGrace(c *state.Cluster, m state.Member) time.Duration {
	if m.Learner || m.Pod == nil || m.Pod.Node != "" {
		return 0
	}
	grace, l := time.Duration(0), LossOf(c, m)
	switch {
	case nodes.InMaintenance(c, m):
		grace = nodes.Patience(c, m)
	case !ReplacedWithoutRoom(c, m):
		return 0
	}
	if !l.CountsAt.IsZero() { // it is replaced then, which gets a minute to show progress
		grace = max(grace, l.CountsAt.Sub(m.Pod.Created)+time.Minute)
	}
	return grace
}
