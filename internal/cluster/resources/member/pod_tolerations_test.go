package member

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func TestTolerateDeadNode_StoredFormat(t *testing.T) {
	type list = []corev1.Toleration
	tolerate := func(taint string, seconds *int64) corev1.Toleration {
		return corev1.Toleration{
			Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: seconds,
		}
	}
	both := func(notReady, unreachable *int64) list {
		return list{tolerate(corev1.TaintNodeNotReady, notReady), tolerate(corev1.TaintNodeUnreachable, unreachable)}
	}
	zero, short, long := new(int64(0)), new(int64(60)), new(int64(300))
	everything := list{{Operator: corev1.TolerationOpExists}}
	for name, row := range map[string]struct {
		user, admitted, waiting, restored list
		record                            string
	}{
		"the defaults of admission": {
			nil, both(short, long), both(nil, nil), both(short, long),
			`{"node.kubernetes.io/not-ready":60,"node.kubernetes.io/unreachable":300}`,
		},
		"no defaults": {
			nil, nil, both(nil, nil), both(zero, zero), `{"node.kubernetes.io/not-ready":0,"node.kubernetes.io/unreachable":0}`,
		},
		"the user limits one": {
			both(short, nil)[:1], both(short, long), both(short, nil), both(short, long), `{"node.kubernetes.io/unreachable":300}`,
		},
		"the user tolerates everything": {everything, everything, everything, everything, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := &v1alpha1.EtcdCluster{}
			c.Spec.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Tolerations: row.user}}
			cached := &corev1.Pod{Spec: corev1.PodSpec{Tolerations: row.admitted}}
			metadata.SetAnnotation(cached, metadata.AnnotationApplied, Applied(c, "3.6.0"))
			before, pod := cached.DeepCopy(), *cached
			for range 2 {
				TolerateDeadNode(&pod)
			}
			if diff := cmp.Diff(row.waiting, pod.Spec.Tolerations); diff != "" || pod.Annotations["quorate.dev/former-tolerations"] != row.record {
				t.Errorf("the annotations are %v, and the tolerations (-want +got):\n%s", pod.Annotations, diff)
			}
			RestoreTolerations(&pod)
			if diff := cmp.Diff(row.restored, pod.Spec.Tolerations) + cmp.Diff(before.Annotations, pod.Annotations); diff != "" {
				t.Errorf("restored (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(before, cached); diff != "" {
				t.Errorf("the cached Pod has changed:\n%s", diff)
			}
		})
	}
}
