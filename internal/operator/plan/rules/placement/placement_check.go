// Package placement keeps a majority of the voters off one node, and warns when a node or zone holds one anyway.
package placement

import (
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckMajorityOnOneNode warns when one node runs a majority of the voters, restarting a member would spread them
// again, and the operator is not about to do that. The warning appears during other work too, which may be stalled.
func CheckMajorityOnOneNode(c *state.Cluster, report planner.Reporter) {
	movable := c.MembersWith(func(m state.Member) bool {
		return slices.Contains(c.Movable, m.Name) && health.WhyLostIfPodStops(c, m) == ""
	})
	if len(movable) == 0 || !c.AllVotersHealthy() || movingMember(c) != "" {
		return
	}
	m := slices.MinFunc(movable, func(a, b state.Member) int { return drift.CompareLeaderLast(c, a, b) })
	report(reasons.MajorityColocated.With("node " + c.NodeWithVoterMajority() +
		" runs a majority of the members, so its failure would break quorum").About(c.NodeWithVoterMajority()).
		Do(reasons.RestartToSpread.With(c.Spare, m.Name, c.Object.Namespace, m.Name)))
}

// movingMember names the member that the operator is moving apart, or will once its placeholder is old enough.
func movingMember(c *state.Cluster) string {
	if m := voterToMoveApart(c); m != nil && moveMethod(c, *m) != "" && dryRunOf(c, moveMethod(c, *m)).Passes() {
		return m.Name
	}
	return state.JoinNames(c.MembersWith(func(m state.Member) bool {
		return drift.MoveApartNeed(c, m).Treatment != drift.Untouched
	}))
}

// CheckTopologySpread reports a node or zone that holds a majority of the voters, unless CheckMajorityOnOneNode does.
// While the operator is busy, only status.quorum shows it.
func CheckTopologySpread(c *state.Cluster, report planner.Reporter) {
	node, zone := c.NodeWithVoterMajority(), c.AvoidableMajorityZone()
	if (node == "" && zone == "") || !c.AllVotersHealthy() {
		return
	}
	kind, place, shares := "node", node, func(m state.Member) bool { return m.NodeName() == node }
	if node == "" {
		kind, place, shares = "zone", zone, func(m state.Member) bool { return c.Nodes[m.NodeName()].Zone == zone }
	}
	together := slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return !shares(m) })
	note := reasons.Note(v1alpha1.ReasonAsSpecified,
		state.JoinNames(together)+" share "+kind+" "+place+", so its failure would break quorum")
	switch moving := movingMember(c); {
	case moving != "":
		report(note.Then("Node " + c.Spare + " has room, so the operator will move " + moving + " within a few minutes"))
	case len(c.Movable) == 0:
		report(note.Suggest(adviceToSpread(c, kind, together)))
	}
}

// adviceToSpread asks for nodes only if they were counted. The kind is what the members share: a node or a zone.
func adviceToSpread(c *state.Cluster, kind string, together []state.Member) reasons.Action {
	follower := together[len(together)-1]
	if follower.ID == c.Etcd.Leader {
		follower = together[0]
	}
	addNodes := reasons.AddNodesToSpread.With(c.Object.Name, follower.Name, c.Object.Namespace)
	switch {
	case c.Spare != "":
		return reasons.MoveMemberToSpread.With(c.Spare, remedy.ReplaceCommand(c, follower))
	case !c.NoSpare:
		return reasons.MoveToFreeNode.With(kind, c.Object.Name, follower.Name, c.Object.Namespace)
	case voterToMoveApart(c) != nil:
		return reasons.AddNodesForMove
	case !member.KeptApart(c.Object) && canMoveToNewNodes(c):
		return addNodes.And(reasons.RequireSeparateNodes)
	default:
		return addNodes
	}
}

// CheckDefaultSpread explains a majority on one node or zone: a rule that selects no member, and what keeps the
// operator from moving one.
func CheckDefaultSpread(c *state.Cluster, report planner.Reporter) {
	node := c.NodeWithVoterMajority()
	if node == "" && c.AvoidableMajorityZone() == "" {
		return
	}
	note := func(message string) { report(reasons.Note(v1alpha1.ReasonAsSpecified, message)) }
	if rule := member.RuleWithoutMembers(c.Object); rule != "" {
		note(rule + " selects no member: their Pods have the label " + metadata.LabelCluster + "=" + c.Object.Name)
	}
	crowd := c.MembersWith(func(m state.Member) bool { return m.NodeName() == node })
	switch optOut := member.SpreadOptOut(c.Object); {
	case node == "":
	case optOut != "":
		note("the operator moves no member, because " + optOut + " replaces the default spread constraint")
	case !member.RepairsAutomatically(c.Object):
		note("the operator moves no member, because spec.repair.mode is Manual")
	case !slices.ContainsFunc(crowd, hasDefaultSpread):
		note("the operator moves no member, because the Pods predate its spread constraint, or a policy replaces it")
	case len(c.Placeholders) == 1 && c.Placeholders[0].Unschedulable != "":
		note("the pending Pod " + c.Placeholders[0].Pod + " asks for a node to which a member can move")
	}
}

// canMoveToNewNodes reports whether requiring separate nodes works on the running cluster. A local volume would block
// the rollout of that requirement.
func canMoveToNewNodes(c *state.Cluster) bool {
	return !slices.ContainsFunc(c.Voters(), func(m state.Member) bool { return m.Volume == nil || !m.Volume.PV.IsZonal() })
}
