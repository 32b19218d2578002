package plan

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// spread reports a node or zone that holds a majority of the voters. The user decides what to do: a relocation copies
// all data, and only the scheduler knows where the new member would run. While the operator is busy, only status.quorum
// shows it.
func spread(c *state.Cluster, report reporter) {
	node, zone := c.Crowded(), c.CrowdedZone()
	if node == "" && zone == "" || !c.AllVotersHealthy() {
		return
	}
	place, shares := "node "+node, func(m state.Member) bool { return m.NodeName() == node }
	apart := "on three nodes"
	if node == "" {
		apart = "in three zones"
		place, shares = "zone "+zone, func(m state.Member) bool { return c.Nodes[m.NodeName()].Zone == zone }
	}
	together := slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return !shares(m) })
	follower := together[len(together)-1]
	if follower.ID == c.Etcd.Leader {
		follower = together[0]
	}
	// Not a spread constraint: it would restart members whose volumes tie them to nodes that it no longer allows.
	do := reasons.AddNodesToSpread.With(apart, c.Object.Name, follower.Name, c.Object.Namespace)
	if c.Spare != "" {
		do = reasons.MoveMemberToSpread.With(c.Spare, askCommand(c, follower))
	}
	report(reasons.Note(v1alpha1.ReasonAsSpecified, strings.Join(names(together),
		" and ")+" share "+place+", so its failure would break quorum").Suggest(do))
}
