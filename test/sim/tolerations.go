package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// addDefaultTolerations is the admission plugin DefaultTolerationSeconds.
func addDefaultTolerations(pod *corev1.Pod) {
	for _, taint := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
		if tolerationOf(pod, taint) == nil {
			pod.Spec.Tolerations = append(slices.Clip(pod.Spec.Tolerations), corev1.Toleration{
				Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute,
				TolerationSeconds: new(int64(tolerateUnreachable.Seconds())),
			})
		}
	}
}

// tolerationOf returns the Pod's first toleration of a taint with the effect NoExecute, or nil.
func tolerationOf(pod *corev1.Pod, taint string) *corev1.Toleration {
	for _, t := range pod.Spec.Tolerations {
		if (t.Key == taint || t.Key == "") && (t.Effect == corev1.TaintEffectNoExecute || t.Effect == "") {
			return &t
		}
	}
	return nil
}

// waitsForNode reports whether the Pod tolerates an unreachable node without a limit.
func waitsForNode(pod *corev1.Pod) bool {
	t := tolerationOf(pod, corev1.TaintNodeUnreachable)
	return t != nil && t.TolerationSeconds == nil
}

// keepsTolerations reports whether an update only adds tolerations, or changes their seconds.
func keepsTolerations(old, changed []corev1.Toleration) bool {
	return !slices.ContainsFunc(old, func(o corev1.Toleration) bool {
		return !slices.ContainsFunc(changed, func(t corev1.Toleration) bool { return t.MatchToleration(&o) })
	})
}

// checkTolerations: a member that waits for its node keeps doing so for as long as it is the only voter.
func (w *world) checkTolerations(pod *corev1.Pod) {
	if live := w.livePod(pod); live.UID != pod.UID || !waitsForNode(live) || waitsForNode(pod) {
		return
	}
	if voters, _ := standing(w.truth().members); voters == 1 {
		w.fail("Pod %s no longer waits for its node, although it has the only copy", pod.Name)
	}
}
