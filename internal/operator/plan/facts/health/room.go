package health

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
)

// lossByNode is the loss of a member whose node is down or deleted.
//
// Invariant: a volume that may return is given up only once its replacement has room and Kubernetes would create it, or
// if the other members then tolerate more failures.
func lossByNode(c *state.Cluster, m state.Member) Loss {
	l := findNodeLoss(c, m)
	if l.Why == "" || l.CountsAt.IsZero() || !isVolumeWorthKeeping(c, m) {
		return l
	}
	cannotStart := replacementLacksRoom(c, m) || c.ReplacementDryRun.Refuses()
	l.MayReturn, l.Kept = true, cannotStart && !removalsRaiseFailureTolerance(c, m)
	return l
}

// isVolumeWorthKeeping reports whether the volume of an absent voter may come back, and the cluster still needs the
// voter. It is false during an etcd alarm, which can only be cleared once the absent voter is removed. An
// out-of-service taint on the node gives up a local volume, but not a zonal volume.
func isVolumeWorthKeeping(c *state.Cluster, m state.Member) bool {
	v := m.Volume
	if v == nil || v.Retired {
		return false
	}
	mayReturn := !c.Nodes[m.NodeName()].OutOfService || v.PV.IsZonal()
	wanted := m.Started && !m.Learner && c.VoterCount() <= c.Replicas()
	return mayReturn && wanted && len(c.Etcd.Alarms) == 0
}

// replacementLacksRoom reports whether the replacement of a voter whose volume may return is not known to have a node.
// Invariant: once room was lacking, only a scheduled placeholder Pod proves that there is room. One new node looks like
// room to every cluster.
func replacementLacksRoom(c *state.Cluster, m state.Member) bool {
	switch p := c.PlaceholderOf(m.Name); {
	case !isVolumeWorthKeeping(c, m):
		return false
	case p != nil:
		return !c.PlaceholderReservesNode(p)
	default:
		return c.NoRoom || (c.Shortages[m.ID].Seen && mayAskForNode(c, m) && c.PlaceholderRefusal == "")
	}
}

// AwaitsOnlyPlaceholderPod reports whether the wait for the voter's node is over, and an existing node seems able to
// run its replacement. The voter is replaced as soon as its placeholder Pod, which reserves that room, is scheduled.
func AwaitsOnlyPlaceholderPod(c *state.Cluster, m state.Member) bool {
	predicted := *c
	predicted.Placeholders, predicted.Shortages, predicted.ReplacementDryRun = nil, nil, nil
	return !c.NoRoom && WhyLost(&predicted, m) != ""
}

// mayAskForNode reports whether it is worth creating a placeholder Pod, so that an autoscaler adds a node for the
// member's replacement. It is not if the member's volume is local, or if the replacement would lack a volume.
func mayAskForNode(c *state.Cluster, m state.Member) bool {
	return m.Volume.PV.IsZonal() && !c.NoSpareVolume && IsReplaceable(c, m)
}

// ReplacementAwaitsRoom reports whether the replacement of a member whose node is down or deleted waits for room, which
// a placeholder Pod asks an autoscaler for.
func ReplacementAwaitsRoom(c *state.Cluster, m state.Member) bool {
	return replacementLacksRoom(c, m) && mayAskForNode(c, m) && !replacementNeedsDownZone(c, m)
}

// replacementNeedsDownZone reports whether a replacement for the member could only run in the member's zone, and that
// zone seems unable to provide a node. It is false if an existing node could run the replacement, for example in a
// fourth zone, or because the topology spread no longer counts a deleted zone.
func replacementNeedsDownZone(c *state.Cluster, m state.Member) bool {
	return c.NoRoom && requiresSeparateZones(c) && (nodes.ZoneOutageLasts(c, m) || podCanRunAnywhereInZone(c, m))
}

func requiresSeparateZones(c *state.Cluster) bool {
	return slices.ContainsFunc(member.Separation(c.Object), member.SeparatesZones)
}

// podCanRunAnywhereInZone reports whether the member's own Pod is not tied to its failed node, and can be scheduled
// anywhere in its zone. That pending Pod already makes an autoscaler add a node, so no placeholder Pod is needed.
func podCanRunAnywhereInZone(c *state.Cluster, m state.Member) bool {
	return nodes.MemberKnownStopped(m) || c.Nodes[m.NodeName()].OutOfService || m.Volume.PV.HasNoNodeToAttach()
}

// removalsRaiseFailureTolerance reports whether the member's node has been down for too long, and removing all voters
// in that state would lower the number of votes that a quorum needs. For example, removing two dead voters of five
// leaves three, which tolerate a failure again. A voter that no new node could replace is not counted.
func removalsRaiseFailureTolerance(c *state.Cluster, m state.Member) bool {
	isDue := func(m state.Member) bool {
		l := findNodeLoss(c, m)
		return m.Health == state.Unhealthy && m.Peer != state.PeerActive && l.Why != "" && !l.Pending(c) &&
			(!replacementLacksRoom(c, m) || ReplacementAwaitsRoom(c, m))
	}
	rest := slices.DeleteFunc(c.Voters(), isDue)
	return isDue(m) && len(rest) >= 3 && quorum.Majority(len(rest)) < quorum.Majority(c.VoterCount())
}

// PlaceholderPodDueAt returns when a voter gets a placeholder Pod, which asks an autoscaler for a node for its
// replacement; false if it needs none. That is late in the wait for the voter's own node, so that a reboot adds no
// node. The voter keeps the placeholder while its zone is down, as it seems to be while the new node boots.
func PlaceholderPodDueAt(c *state.Cluster, m state.Member) (time.Time, bool) {
	l := LossOf(c, m)
	if !m.Listed || !l.MayReturn || !mayAskForNode(c, m) {
		return time.Time{}, false
	}
	switch {
	case c.PlaceholderOf(m.Name) != nil:
		return c.Now, !c.NoRoom || !requiresSeparateZones(c) || !podCanRunAnywhereInZone(c, m)
	case c.NoRoom:
		return l.CountsAt.Add(-nodes.ArrivalTime), !replacementNeedsDownZone(c, m)
	default:
		return c.Now, c.Shortages[m.ID].Seen
	}
}
