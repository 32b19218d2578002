package member

import (
	"math"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Separation returns the rules in the spec that require members to run apart from each other. An anti-affinity appears
// as the equivalent spread constraint, which allows one Pod in each domain.
func Separation(c *v1alpha1.EtcdCluster) []corev1.TopologySpreadConstraint {
	user := PodTemplateSpec(c)
	return separation(&corev1.Pod{ObjectMeta: PodMetadata(c, state.Incarnation{}), Spec: corev1.PodSpec{
		Affinity:                  affinity(nil, user.Affinity, state.Start{}),
		TopologySpreadConstraints: spreadConstraints(c.Name, user.TopologySpreadConstraints),
	}})
}

// HasUnprovenSeparation reports whether the spec requires separation, and the proven template has none or another.
func HasUnprovenSeparation(c *state.Cluster) bool {
	rules := Separation(c.Object)
	return len(rules) > 0 && Unproven(c) && !reflect.DeepEqual(rules, Separation(AsProven(c).Object))
}

// SeparatesZones reports whether a rule is about groups of nodes, so that one more node need not satisfy it.
func SeparatesZones(rule corev1.TopologySpreadConstraint) bool {
	return rule.TopologyKey != corev1.LabelHostname
}

// IsAntiAffinity reports whether a rule that Separation has returned stands for a required anti-affinity term.
func IsAntiAffinity(rule corev1.TopologySpreadConstraint) bool {
	return rule.MinDomains != nil && *rule.MinDomains == math.MaxInt32
}

// separation returns those rules of a member's Pod. They share their selectors with it.
func separation(pod *corev1.Pod) []corev1.TopologySpreadConstraint {
	rules := slices.Clone(pod.Spec.TopologySpreadConstraints)
	for _, t := range pod.Spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
		if appliesToMembers(t, pod.Namespace) {
			rules = append(rules, corev1.TopologySpreadConstraint{
				TopologyKey: t.TopologyKey, LabelSelector: t.LabelSelector, MaxSkew: 1, MinDomains: new(int32(math.MaxInt32)),
			})
		}
	}
	return slices.DeleteFunc(rules, func(rule corev1.TopologySpreadConstraint) bool {
		return !selects(rule.LabelSelector, pod.Labels) || rule.WhenUnsatisfiable == corev1.ScheduleAnyway
	})
}

// appliesToMembers reports whether the term is about the members if its selector matches them.
func appliesToMembers(t corev1.PodAffinityTerm, namespace string) bool {
	here := len(t.Namespaces)+t.NamespaceSelector.Size() == 0 || slices.Contains(t.Namespaces, namespace)
	return here && len(t.MismatchLabelKeys) == 0
}

func selects(s *metav1.LabelSelector, podLabels labels.Set) bool {
	selector, err := metav1.LabelSelectorAsSelector(s)
	return err == nil && selector.Matches(podLabels)
}

// exemptHelpers keeps those rules from counting helper Pods, which inherit the user's labels. Otherwise the members
// could keep them off every node, and a helper could keep a member from returning to its volume.
func exemptHelpers(pod *corev1.Pod) {
	for _, rule := range separation(pod) {
		if s := rule.LabelSelector; s.MatchLabels[metadata.ComponentLabel] != metadata.ComponentMember {
			s.MatchExpressions = append(s.MatchExpressions,
				metav1.LabelSelectorRequirement{Key: metadata.LabelHelper, Operator: metav1.LabelSelectorOpDoesNotExist})
		}
	}
}
