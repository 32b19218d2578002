package member

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// PlacePlaceholder gives a Pod the members' affinity and spread constraints. The rules about members count the Pods
// that have one of these names in metadata.LabelMember, which must include the Pod's own. If nodes is not nil, it must
// run on one of those.
func PlacePlaceholder(pod *corev1.PodSpec, c *v1alpha1.EtcdCluster, counted []string, nodes *corev1.NodeSelector) {
	user, own := PodTemplateSpec(c), PodMetadata(c, state.Incarnation{}).Labels
	others := withMemberNames(counted)
	pod.Affinity = affinity(others, user.Affinity, state.Start{})
	anti := &pod.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	*anti = placeholderTerms(*anti, c, others)
	keepsDomains := nodes != nil && len(user.NodeSelector)+len(RequiredTerms(user.Affinity)) == 0
	for _, rule := range spreadConstraints(c.Name, user.TopologySpreadConstraints) {
		if selects(rule.LabelSelector, own) {
			rule.LabelSelector, rule.MatchLabelKeys = others, nil
		}
		switch {
		case keepsDomains: // a volume hides no zone from the rule, but a node affinity would
			rule.NodeAffinityPolicy = new(corev1.NodeInclusionPolicyIgnore)
		case nodes != nil && SeparatesZones(rule): // it sees only the volume's zone, and would allow no second Pod there
			rule.MinDomains = nil
		}
		pod.TopologySpreadConstraints = append(pod.TopologySpreadConstraints, rule)
	}
	if nodes != nil {
		limited := ptr.Deref(pod.Affinity.NodeAffinity, corev1.NodeAffinity{})
		limited.RequiredDuringSchedulingIgnoredDuringExecution = intersect(nodes, RequiredTerms(user.Affinity))
		pod.Affinity.NodeAffinity = &limited
	}
}

func withMemberNames(names []string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
		{Key: metadata.LabelMember, Operator: metav1.LabelSelectorOpIn, Values: names},
	}}
}

// placeholderTerms splits each anti-affinity term about members in two: one term for the counted Pods, and one for the
// Pods of other clusters and applications. A term with matchLabelKeys gets only the first. A placeholder lacks the
// members' values for those keys, and Kubernetes refuses a key that is in the selector too.
func placeholderTerms(
	terms []corev1.PodAffinityTerm, c *v1alpha1.EtcdCluster, counted *metav1.LabelSelector,
) []corev1.PodAffinityTerm {
	own := PodMetadata(c, state.Incarnation{}).Labels
	var forOthers, forCounted []corev1.PodAffinityTerm
	for _, term := range terms {
		if !appliesToMembers(term, c.Namespace) || !selects(term.LabelSelector, own) {
			forOthers = append(forOthers, term)
			continue
		}
		forCounted = append(forCounted, corev1.PodAffinityTerm{TopologyKey: term.TopologyKey, LabelSelector: counted})
		if len(term.MatchLabelKeys) == 0 {
			exemptCluster(term.LabelSelector, c.Name)
			forOthers = append(forOthers, term)
		}
	}
	return append(forOthers, forCounted...)
}

// exemptCluster keeps a selector from matching the cluster's Pods, and any helper Pod.
func exemptCluster(s *metav1.LabelSelector, cluster string) {
	s.MatchExpressions = append(s.MatchExpressions,
		metav1.LabelSelectorRequirement{Key: metadata.LabelHelper, Operator: metav1.LabelSelectorOpDoesNotExist},
		metav1.LabelSelectorRequirement{
			Key: metadata.LabelCluster, Operator: metav1.LabelSelectorOpNotIn, Values: []string{cluster},
		})
}

// intersect selects the nodes that match both. Terms are alternatives, so each is combined with each.
func intersect(nodes *corev1.NodeSelector, terms []corev1.NodeSelectorTerm) *corev1.NodeSelector {
	if len(terms) == 0 {
		return nodes.DeepCopy()
	}
	both := &corev1.NodeSelector{}
	for _, a := range nodes.NodeSelectorTerms {
		for _, b := range terms {
			both.NodeSelectorTerms = append(both.NodeSelectorTerms, corev1.NodeSelectorTerm{
				MatchExpressions: slices.Concat(a.MatchExpressions, b.MatchExpressions),
				MatchFields:      slices.Concat(a.MatchFields, b.MatchFields),
			})
		}
	}
	return both
}
