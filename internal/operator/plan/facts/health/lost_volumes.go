package health

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/state"
)

// CountLostVolumes counts the members of a stopped cluster whose volumes are known to be lost, and all its members.
// Without a Pod or a PVC, a member is known only from the cluster's stored bootstrap record (the latch).
func CountLostVolumes(c *state.Cluster) (lost, all int) {
	if !c.Formed() {
		return 0, 0
	}
	for _, id := range c.Latch.Launched {
		withID := func(v state.Volume) bool { return v.MemberID == id }
		switch m := c.MemberByID(id); {
		case m != nil:
			lost += state.OneIf(WhyStorageLost(c, *m) != "" || LostWithNode(*m))
		case slices.ContainsFunc(c.Leftovers.Volumes, withID):
			continue // it has been removed
		case !slices.ContainsFunc(c.Retained, withID) && !hasUnreadablePVC(c):
			lost++
		}
		all++
	}
	return lost, all
}

// hasUnreadablePVC reports whether a PVC has the cluster's name or label but cannot be attributed, and so may belong to
// any member.
func hasUnreadablePVC(c *state.Cluster) bool {
	isPVC := func(o state.ForeignObject) bool { return o.Kind == "PersistentVolumeClaim" }
	return slices.ContainsFunc(c.Leftovers.Foreign, isPVC)
}

// LostWithNode reports whether the member's volume is local to a Node that no longer exists.
func LostWithNode(m state.Member) bool { return m.OnLocalVolume() && m.Volume.PV.HasNoNodeToAttach() }
