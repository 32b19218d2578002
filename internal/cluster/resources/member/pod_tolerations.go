package member

import (
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Kubernetes evicts a Pod from a node that is down once its tolerations end, by default after five minutes. That loses
// an ephemeral member's data, and lets an autoscaler delete the node of a local volume. A running Pod may gain
// tolerations and change their seconds, but lose none (pkg/apis/core/validation, validateOnlyAddedTolerations).

// UntoleratedDeadNodeTaints returns the taints of a node that is down for which the list has no toleration.
func UntoleratedDeadNodeTaints(list []corev1.Toleration) []string {
	return slices.DeleteFunc([]string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable}, func(taint string) bool {
		return indexOfToleration(list, taint) >= 0
	})
}

// indexOfToleration returns the first toleration of the taint, which is the one that Kubernetes uses, or -1.
func indexOfToleration(list []corev1.Toleration, taint string) int {
	return slices.IndexFunc(list, func(t corev1.Toleration) bool {
		return (t.Key == taint || t.Key == "") && (t.Effect == corev1.TaintEffectNoExecute || t.Effect == "")
	})
}

// TolerateDeadNode lets the Pod stay on a node that is down for good, and records the former limits. It leaves a taint
// alone that the Pod's template tolerates. It replaces what it changes, so the Pod may be a shallow copy.
func TolerateDeadNode(pod *corev1.Pod) {
	applied, err := decode(pod.Annotations[metadata.AnnotationApplied])
	if err != nil {
		return
	}
	user := ptr.Deref(ptr.Deref(applied.PodTemplate, v1alpha1.PodTemplate{}).Spec, v1alpha1.PodSpec{}).Tolerations
	list, former := slices.Clone(pod.Spec.Tolerations), formerLimits(pod)
	for _, taint := range UntoleratedDeadNodeTaints(user) {
		switch i := indexOfToleration(list, taint); {
		case i < 0:
			former[taint] = 0 // evicted at once
			list = append(list,
				corev1.Toleration{Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute})
		case list[i].TolerationSeconds != nil:
			former[taint], list[i].TolerationSeconds = *list[i].TolerationSeconds, nil
		}
	}
	if record, err := json.Marshal(former); err == nil && len(former) > 0 {
		pod.Spec.Tolerations = list
		pod.Annotations = metadata.Merge(pod.Annotations,
			map[string]string{metadata.AnnotationFormerTolerations: string(record)})
	}
}

// RestoreTolerations undoes TolerateDeadNode. It replaces what it changes, so the Pod may be a shallow copy.
func RestoreTolerations(pod *corev1.Pod) {
	former := formerLimits(pod)
	if len(former) == 0 {
		return
	}
	pod.Spec.Tolerations, pod.Annotations = slices.Clone(pod.Spec.Tolerations), metadata.Merge(pod.Annotations, nil)
	delete(pod.Annotations, metadata.AnnotationFormerTolerations)
	for taint, seconds := range former {
		if i := indexOfToleration(pod.Spec.Tolerations, taint); i >= 0 {
			pod.Spec.Tolerations[i].TolerationSeconds = &seconds
		}
	}
}

// formerLimits returns the recorded seconds by taint. An unreadable record counts as none.
func formerLimits(pod *corev1.Pod) map[string]int64 {
	var former map[string]int64
	err := json.Unmarshal([]byte(pod.Annotations[metadata.AnnotationFormerTolerations]), &former)
	if err != nil || former == nil {
		return map[string]int64{}
	}
	return former
}
