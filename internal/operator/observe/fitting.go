package observe

import (
	"context"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// limitsNodes reports whether the spec restricts the nodes on which members may run.
func limitsNodes(c *v1alpha1.EtcdCluster) bool {
	t := c.Spec.PodTemplate
	return t != nil && t.Spec != nil &&
		(len(t.Spec.NodeSelector) > 0 || (t.Spec.Affinity != nil && t.Spec.Affinity.NodeAffinity != nil))
}

// collectTolerations returns the members' tolerations. Admission may add some, for a RuntimeClass or a namespace, so
// the tolerations of the existing Pods count as well.
func collectTolerations(c *state.Cluster) []corev1.Toleration {
	var list []corev1.Toleration
	if t := c.Object.Spec.PodTemplate; t != nil && t.Spec != nil {
		list = append(list, t.Spec.Tolerations...)
	}
	for _, p := range c.Pods() {
		list = append(list, p.Tolerations...)
	}
	return list
}

// repelsMembers reports whether the node has a taint that keeps members away. Taints of Kubernetes itself (not ready,
// under pressure, cordoned) do not count here: they come and go, and other fields cover them.
func repelsMembers(node *corev1.Node, tolerated []corev1.Toleration) bool {
	_, repelled := scheduling.FindMatchingUntoleratedTaint(logr.Discard(), node.Spec.Taints, tolerated,
		func(t *corev1.Taint) bool {
			return t.Effect != corev1.TaintEffectPreferNoSchedule && !strings.HasPrefix(t.Key, "node.kubernetes.io/")
		}, false)
	return repelled
}

// excludesHosts reports whether the spec admits none of these hosts, by the scheduler's rules for NodeSelector and
// required node affinity. If the affinity cannot be parsed, it draws no conclusion.
func excludesHosts(c *v1alpha1.EtcdCluster, nodes []corev1.Node, hosts []string) bool {
	if !limitsNodes(c) || len(hosts) == 0 {
		return false
	}
	t := c.Spec.PodTemplate.Spec
	required := nodeaffinity.NewRequiredNodeAffinity(t.NodeSelector, t.Affinity)
	for i := range nodes {
		if !slices.Contains(hosts, nodes[i].Name) {
			continue
		}
		if fits, err := required.Match(&nodes[i]); fits || err != nil {
			return false
		}
	}
	return true
}

// findColocated simulates the rollout of an unproven template with new rules to keep members apart. In turn, each voter
// stays on its node, moves to another that can attach its volume, or is marked as Colocated.
func (o *Observer) findColocated(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	rules := member.Separation(c.Object)
	if len(rules) == 0 || !member.Unproven(c) || reflect.DeepEqual(rules, member.Separation(member.AsProven(c).Object)) {
		return nil
	}
	nodes, err := o.listNodes(ctx, reader, c)
	if err != nil {
		return err
	}
	slices.SortFunc(nodes, func(a, b corev1.Node) int { return strings.Compare(a.Name, b.Name) })
	zoneRules := slices.DeleteFunc(slices.Clone(rules), func(rule corev1.TopologySpreadConstraint) bool {
		return !member.SeparatesZones(rule)
	})
	voters := slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return m.Volume == nil || m.Volume.PV == nil })
	placed := map[string]int32{}
	for _, m := range voters {
		placed[m.NodeName()]++
	}
	for _, m := range slices.Backward(voters) {
		eligible, err := filterEligibleNodes(ctx, reader, c, &m, nodes)
		if err != nil {
			return err
		}
		node := m.NodeName()
		placed[node]--
		hosts := filterByRules(c, rules, nodes, eligible, placed)
		if pv := m.Volume.PV; len(eligible) > 0 && len(hosts) == 0 {
			pv.Colocated = true
			pv.NewNodeHelps = pv.Zonal && len(filterByRules(c, zoneRules, nodes, eligible, placed)) > 0
			continue
		}
		if len(hosts) > 0 && !slices.ContainsFunc(hosts, func(n corev1.Node) bool { return n.Name == node }) {
			node = hosts[0].Name
		}
		placed[node]++
	}
	return nil
}

// filterByRules returns the candidates on which one more member would break none of the rules, given how many members
// each node has.
func filterByRules(
	c *state.Cluster, rules []corev1.TopologySpreadConstraint, nodes, candidates []corev1.Node, placed map[string]int32,
) []corev1.Node {
	allowed := slices.Clone(candidates)
	for _, rule := range rules {
		allowed = slices.DeleteFunc(allowed, violatesSpread(rule, countedBy(c, rule, nodes), placed))
	}
	return allowed
}

// violatesSpread returns a test for whether one more member on a node would break the rule, given how many each node
// has (kube-scheduler, podtopologyspread/filtering.go).
func violatesSpread(
	rule corev1.TopologySpreadConstraint, nodes []corev1.Node, has map[string]int32,
) func(corev1.Node) bool {
	inDomain, fewest := map[string]int32{}, int32(0)
	for _, n := range nodes {
		if domain, labeled := n.Labels[rule.TopologyKey]; labeled {
			inDomain[domain] += has[n.Name]
		}
	}
	if len(inDomain) >= max(1, int(ptr.Deref(rule.MinDomains, 1))) {
		fewest = slices.Min(slices.Collect(maps.Values(inDomain)))
	}
	return func(n corev1.Node) bool {
		domain, labeled := n.Labels[rule.TopologyKey]
		antiAffinity := ptr.Deref(rule.MinDomains, 1) == math.MaxInt32
		return (!labeled && !antiAffinity) || inDomain[domain]+1-fewest > rule.MaxSkew
	}
}
