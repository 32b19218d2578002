// Package placement warns when one node or zone holds a majority of the voters.
package placement

import (
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckMajorityOnOneNode warns when one node runs a majority of the voters, and restarting a member would spread them
// again. A node drain leaves the members like that if their volumes can move, and Kubernetes never moves a Pod back.
// The warning appears during other work too, which may be stalled.
func CheckMajorityOnOneNode(c *state.Cluster, report planner.Reporter) {
	movable := c.MembersWith(func(m state.Member) bool {
		return slices.Contains(c.Movable, m.Name) && health.WhyLostIfPodStops(c, m) == ""
	})
	if len(movable) == 0 || !c.AllVotersHealthy() {
		return
	}
	m := slices.MinFunc(movable, func(a, b state.Member) int { return drift.CompareLeaderLast(c, a, b) })
	report(reasons.MajorityColocated.With("node " + c.NodeWithVoterMajority() +
		" runs a majority of the members, so its failure would break quorum").About(c.NodeWithVoterMajority()).
		Do(reasons.RestartToSpread.With(c.Spare, m.Name, c.Object.Namespace, m.Name)))
}

// CheckTopologySpread reports a node or zone that holds a majority of the voters, if a restart would not fix that (see
// CheckMajorityOnOneNode). The user decides what to do: a relocation copies all data, and only the scheduler knows
// where the new member would run. While the operator is busy, only status.quorum shows it.
func CheckTopologySpread(c *state.Cluster, report planner.Reporter) {
	node, zone := c.NodeWithVoterMajority(), c.AvoidableMajorityZone()
	if (node == "" && zone == "") || len(c.Movable) > 0 || !c.AllVotersHealthy() {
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
	do := reasons.AddNodesToSpread.With(apart, c.Object.Name, follower.Name, c.Object.Namespace)
	switch {
	case c.Spare != "":
		do = reasons.MoveMemberToSpread.With(c.Spare, remedy.ReplaceCommand(c, follower))
	case node != "" && canMoveToNewNodes(c):
		do = do.And(reasons.RequireSeparateNodes)
	}
	report(reasons.Note(v1alpha1.ReasonAsSpecified,
		state.JoinNames(together)+" share "+place+", so its failure would break quorum").Suggest(do))
}

// canMoveToNewNodes reports whether requiring separate nodes works on the running cluster. A local volume would block
// the rollout of that requirement.
func canMoveToNewNodes(c *state.Cluster) bool {
	return !slices.ContainsFunc(c.Voters(), func(m state.Member) bool { return m.Volume == nil || !m.Volume.PV.IsZonal() })
}
