package scheduling

import (
	"maps"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/member"
)

// keepsDistance returns a test for whether one more member on a node would keep the rule (kube-scheduler,
// podtopologyspread/filtering.go).
func (nodes Nodes) keepsDistance(r Request, rule corev1.TopologySpreadConstraint, others Placement) func(Node) bool {
	inDomain, fewest := map[string]int32{}, int32(0)
	for _, n := range nodes {
		if domain, labeled := n.Labels[rule.TopologyKey]; labeled && r.compares(rule, n) {
			inDomain[domain] += others[n.Name]
		}
	}
	minDomains := ptr.Deref(rule.MinDomains, 1)
	if len(inDomain) >= max(1, int(minDomains)) {
		fewest = slices.Min(slices.Collect(maps.Values(inDomain)))
	}
	return func(n Node) bool {
		domain, labeled := n.Labels[rule.TopologyKey]
		antiAffinity := minDomains == math.MaxInt32
		return (labeled || antiAffinity) && inDomain[domain]+1-fewest <= rule.MaxSkew
	}
}

// compares reports whether the rule counts the node's domain. By default, that includes nodes that are down.
func (r Request) compares(rule corev1.TopologySpreadConstraint, n Node) bool {
	honorsAffinity := ptr.Deref(rule.NodeAffinityPolicy, "") != corev1.NodeInclusionPolicyIgnore
	honorsTaints := ptr.Deref(rule.NodeTaintsPolicy, "") == corev1.NodeInclusionPolicyHonor
	return (!honorsAffinity || r.matches(n)) && (!honorsTaints || takesPods(n))
}

// Voter is a running member that a rollout is going to restart.
type Voter struct {
	Node    string
	Request Request
}

// Move is what a rollout means for a Voter.
type Move struct {
	// Blocked means that nodes can attach its volume, but that required separation rules out all of them.
	Blocked bool
	// ZoneAllows means that, besides, only the rules about single nodes do so.
	ZoneAllows bool
}

// Rollout simulates a rollout, from the last voter to the first. In turn, each stays on its node, moves to another, or
// is blocked.
func (nodes Nodes) Rollout(voters []Voter) []Move {
	placed, moves := Placement{}, make([]Move, len(voters))
	for _, v := range voters {
		placed[v.Node]++
	}
	for i, v := range slices.Backward(voters) {
		placed[v.Node]--
		switch hosts := nodes.Hosts(v.Request, placed); {
		case slices.Contains(hosts, v.Node), len(nodes.Hosts(v.Request.keeping(noRule), nil)) == 0:
			placed[v.Node]++
		case len(hosts) > 0:
			placed[hosts[0]]++
		default:
			inZone := nodes.Hosts(v.Request.keeping(member.SeparatesZones), placed)
			moves[i] = Move{Blocked: true, ZoneAllows: len(inZone) > 0}
		}
	}
	return moves
}

func noRule(corev1.TopologySpreadConstraint) bool { return false }

// keeping returns the request with only some rules of its separation.
func (r Request) keeping(kept func(corev1.TopologySpreadConstraint) bool) Request {
	r.Separation = slices.DeleteFunc(slices.Clone(r.Separation), func(rule corev1.TopologySpreadConstraint) bool {
		return !kept(rule)
	})
	return r
}
