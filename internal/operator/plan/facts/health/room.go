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
	if l.Why == "" || l.CountsAt.IsZero() || !isWorthKeeping(c, m) {
		return l
	}
	cannotStart := lacksRoom(c, m) || c.ReplacementDryRun.Refuses()
	l.MayReturn, l.Kept = true, cannotStart && !removalsRaiseTolerance(c, m)
	return l
}

// isWorthKeeping reports whether the cluster wants the voter, and its volume may return. An etcd alarm can only be
// cleared once the absent voter is removed. An out-of-service taint gives up a local volume, but not a zonal one.
func isWorthKeeping(c *state.Cluster, m state.Member) bool {
	v := m.Volume
	if v == nil || v.Retired {
		return false
	}
	mayReturn := !c.Nodes[m.NodeName()].OutOfService || v.PV.IsZonal()
	wanted := m.Started && !m.Learner && c.VoterCount() <= c.Replicas()
	return mayReturn && wanted && len(c.Etcd.Alarms) == 0
}

// lacksRoom reports whether the replacement of a voter whose volume may return is not known to have a node.
// Invariant: once room was lacking, only a scheduled placeholder Pod proves that there is room. One new node looks like
// room to every cluster.
func lacksRoom(c *state.Cluster, m state.Member) bool {
	switch p := c.PlaceholderOf(m.Name); {
	case !isWorthKeeping(c, m):
		return false
	case p != nil:
		return !c.HoldsRoom(p)
	default:
		return c.NoRoom || (c.Shortages[m.ID].Seen && mayAskForNode(c, m) && c.PlaceholderRefusal == "")
	}
}

// AwaitsOnlyProof reports whether the wait for the voter's node is over, and an existing node seems able to run its
// replacement. The voter is replaced as soon as its placeholder Pod, which reserves that room, is scheduled.
func AwaitsOnlyProof(c *state.Cluster, m state.Member) bool {
	predicted := *c
	predicted.Placeholders, predicted.Shortages, predicted.ReplacementDryRun = nil, nil, nil
	return !c.NoRoom && WhyLost(&predicted, m) != ""
}

// mayAskForNode reports whether it is worth creating a placeholder Pod, so that an autoscaler adds a node for the
// member's replacement. It is not if the member's volume is local, or if the replacement would lack a volume.
func mayAskForNode(c *state.Cluster, m state.Member) bool {
	return m.Volume.PV.IsZonal() && !c.NoSpareVolume && IsReplaceable(c, m)
}

// AwaitsRoom reports whether the replacement of a member whose node is down or deleted waits for room, which a
// placeholder Pod asks an autoscaler for.
func AwaitsRoom(c *state.Cluster, m state.Member) bool {
	return lacksRoom(c, m) && mayAskForNode(c, m) && !needsAbsentZone(c, m)
}

// needsAbsentZone reports whether the replacement needs the member's zone, which seems unable to provide a node. The
// replacement does not need the zone if an existing node could run it, as in a fourth zone, or once a spread no longer
// counts a deleted zone.
func needsAbsentZone(c *state.Cluster, m state.Member) bool {
	return c.NoRoom && requiresZone(c) && (nodes.ZoneOutageLasts(c, m) || takesAnyNode(c, m))
}

func requiresZone(c *state.Cluster) bool {
	return slices.ContainsFunc(member.Separation(c.Object), member.SeparatesZones)
}

// takesAnyNode reports whether the member's own Pod can run anywhere in its zone, and so asks an autoscaler already.
func takesAnyNode(c *state.Cluster, m state.Member) bool {
	return nodes.StopConfirmed(m) || c.Nodes[m.NodeName()].OutOfService || m.Volume.PV.NoNode()
}

// removalsRaiseTolerance reports whether the wait for the member's node is over, and removing all such members makes
// the majority smaller, as with two of five. A voter that no new node could replace never counts.
func removalsRaiseTolerance(c *state.Cluster, m state.Member) bool {
	isDue := func(m state.Member) bool {
		l := findNodeLoss(c, m)
		return m.Health == state.Unhealthy && m.Peer != state.PeerActive && l.Why != "" && !l.Pending(c) &&
			(!lacksRoom(c, m) || AwaitsRoom(c, m))
	}
	rest := slices.DeleteFunc(c.Voters(), isDue)
	return isDue(m) && len(rest) >= 3 && quorum.Majority(len(rest)) < quorum.Majority(c.VoterCount())
}

// PlaceholderDue returns when a voter gets a placeholder Pod, which asks an autoscaler for a node for its replacement;
// false if it needs none. That is late in the wait for the voter's own node, so that a reboot adds no node. The voter
// keeps the placeholder while its zone is down, as it seems to be while the new node boots.
func PlaceholderDue(c *state.Cluster, m state.Member) (time.Time, bool) {
	l := LossOf(c, m)
	if !m.Listed || !l.MayReturn || !mayAskForNode(c, m) {
		return time.Time{}, false
	}
	switch {
	case c.PlaceholderOf(m.Name) != nil:
		return c.Now, !c.NoRoom || !requiresZone(c) || !takesAnyNode(c, m)
	case c.NoRoom:
		return l.CountsAt.Add(-nodes.ArrivalTime), !needsAbsentZone(c, m)
	default:
		return c.Now, c.Shortages[m.ID].Seen
	}
}
