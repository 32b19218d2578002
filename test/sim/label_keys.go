package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// mergeLabelKeys is what the API server does with matchLabelKeys in a new Pod's required anti-affinity and spread
// constraints: it adds the Pod's own values to the selectors, and then validates those.
func mergeLabelKeys(pod *corev1.Pod) error {
	var problems field.ErrorList
	if a := pod.Spec.Affinity; a != nil && a.PodAntiAffinity != nil {
		for _, term := range a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			problems = append(problems, mergeIntoSelector(term.LabelSelector, term.MatchLabelKeys, pod.Labels)...)
		}
	}
	problems = append(problems, duplicateSpreads(pod)...)
	for _, s := range pod.Spec.TopologySpreadConstraints {
		problems = append(problems, mergeIntoSelector(s.LabelSelector, s.MatchLabelKeys, pod.Labels)...)
	}
	if len(problems) > 0 {
		return apierrors.NewInvalid(schema.GroupKind{Kind: "Pod"}, pod.Name, problems)
	}
	return nil
}

// duplicateSpreads refuses two constraints of the same strictness for one key (ValidateSpreadConstraintNotRepeat).
func duplicateSpreads(pod *corev1.Pod) (problems field.ErrorList) {
	seen := map[string]bool{}
	for i, s := range pod.Spec.TopologySpreadConstraints {
		pair := "{" + s.TopologyKey + ", " + string(s.WhenUnsatisfiable) + "}"
		if seen[pair] {
			problems = append(problems, field.Duplicate(field.NewPath("spec", "topologySpreadConstraints").Index(i), pair))
		}
		seen[pair] = true
	}
	return problems
}

// mergeIntoSelector ignores a key that the Pod has no label for, and refuses one that the selector then has twice.
func mergeIntoSelector(s *metav1.LabelSelector, keys []string, podLabels map[string]string) (problems field.ErrorList) {
	path := field.NewPath("matchLabelKeys")
	if s == nil && len(keys) > 0 {
		return field.ErrorList{field.Forbidden(path, "must not be specified when labelSelector is not set")}
	}
	for _, key := range keys {
		if value, has := podLabels[key]; has {
			s.MatchExpressions = append(s.MatchExpressions,
				metav1.LabelSelectorRequirement{Key: key, Operator: metav1.LabelSelectorOpIn, Values: []string{value}})
		}
		otherKey := func(r metav1.LabelSelectorRequirement) bool { return r.Key != key }
		uses := len(slices.DeleteFunc(slices.Clone(s.MatchExpressions), otherKey))
		if _, inLabels := s.MatchLabels[key]; uses > 1 || (inLabels && uses > 0) {
			problems = append(problems, field.Invalid(path, key, "exists in both matchLabelKeys and labelSelector"))
		}
	}
	return problems
}
