package scheduling

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// newTopologySpreadFilter returns a test for whether one more member on a node would satisfy the spread constraint
// (kube-scheduler, podtopologyspread/filtering.go).
func (nodes Nodes) newTopologySpreadFilter(
	r Request, rule corev1.TopologySpreadConstraint, others Placement,
) func(Node) bool {
	inDomain, fewest := map[string]int32{}, int32(0)
	for _, n := range nodes {
		if domain, labeled := n.Labels[rule.TopologyKey]; labeled && r.constraintCountsNode(rule, n) {
			inDomain[domain] += others[n.Name]
		}
	}
	minDomains := ptr.Deref(rule.MinDomains, 1)
	if len(inDomain) >= max(1, int(minDomains)) {
		fewest = slices.Min(slices.Collect(maps.Values(inDomain)))
	}
	return func(n Node) bool {
		domain, labeled := n.Labels[rule.TopologyKey]
		return (labeled || member.IsAntiAffinity(rule)) && inDomain[domain]+1-fewest <= rule.MaxSkew
	}
}

// constraintCountsNode reports whether the rule counts the node and its members. An anti-affinity counts every node. A
// spread constraint counts none that lacks the key of any constraint, and by default also counts nodes that are down.
func (r Request) constraintCountsNode(rule corev1.TopologySpreadConstraint, n Node) bool {
	if member.IsAntiAffinity(rule) {
		return true
	}
	for _, other := range r.Separation {
		if _, labeled := n.Labels[other.TopologyKey]; !labeled && !member.IsAntiAffinity(other) {
			return false
		}
	}
	honorsAffinity := ptr.Deref(rule.NodeAffinityPolicy, "") != corev1.NodeInclusionPolicyIgnore
	honorsTaints := ptr.Deref(rule.NodeTaintsPolicy, "") == corev1.NodeInclusionPolicyHonor
	return (!honorsAffinity || r.matchesNodeAffinity(n)) && (!honorsTaints || takesPods(n))
}

// BlockedOnlyBySpreadRules reports whether only the required spread constraints and anti-affinity leave the member no
// node next to the others.
func (nodes Nodes) BlockedOnlyBySpreadRules(r Request, others Placement) bool {
	return len(nodes.Hosts(r, others)) == 0 && len(nodes.Hosts(r.withOnlyConstraints(matchNoConstraint), nil)) > 0
}

// Voter is a running member that a rollout is going to restart.
type Voter struct {
	Node    string
	Request Request
	// Zonal means that the voter's volume is not tied to one node, so that a new node in its zone could attach it.
	Zonal bool
}

// PredictRolloutMoves predicts where each voter goes when it restarts with new spread constraints or anti-affinity,
// from the last voter to the first. The result is nil for a voter that can stay on its node. It is also nil for a voter
// that no node takes even without the rules, because the rules are not its problem.
func (nodes Nodes) PredictRolloutMoves(voters []Voter) []*state.PredictedNodeChange {
	placed, moves := Placement{}, make([]*state.PredictedNodeChange, len(voters))
	for _, v := range voters {
		placed[v.Node]++
	}
	for i, v := range slices.Backward(voters) {
		placed[v.Node]--
		r, opened := v.Request, nodes.withNodeSchedulable(v.Node)
		switch hosts := nodes.Hosts(r, placed); {
		case slices.Contains(hosts, v.Node), len(opened.Hosts(r.withOnlyConstraints(matchNoConstraint), nil)) == 0:
			placed[v.Node]++
		case len(hosts) > 0:
			placed[hosts[0]]++
			moves[i] = &state.PredictedNodeChange{Nodes: r.Volume}
		default:
			moves[i] = &state.PredictedNodeChange{
				Nodes: r.Volume, Blocked: true, NodeClosed: slices.Contains(opened.Hosts(r, placed), v.Node),
				NewNodeHelps: v.Zonal && len(opened.Hosts(r.withOnlyConstraints(member.SeparatesZones), placed)) > 0,
			}
		}
	}
	return moves
}

// withNodeSchedulable returns the nodes as if the named node took new Pods. A cordon or a taint is temporary, and must
// not hide whether a separation rule allows the node.
func (nodes Nodes) withNodeSchedulable(name string) Nodes {
	opened := slices.Clone(nodes)
	for i, n := range opened {
		if n.Name == name {
			opened[i].State = state.Node{Ready: true}
		}
	}
	return opened
}

func matchNoConstraint(corev1.TopologySpreadConstraint) bool { return false }

// withOnlyConstraints returns the request with only those separation rules for which kept is true.
func (r Request) withOnlyConstraints(kept func(corev1.TopologySpreadConstraint) bool) Request {
	r.Separation = slices.DeleteFunc(slices.Clone(r.Separation), func(rule corev1.TopologySpreadConstraint) bool {
		return !kept(rule)
	})
	return r
}
