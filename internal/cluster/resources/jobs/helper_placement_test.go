package jobs

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestHelperPods_ExemptFromMemberSeparation(t *testing.T) {
	app := &metav1.LabelSelector{MatchLabels: map[string]string{"app": "etcd"}}
	c := spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{
		TopologySpreadConstraints: []corev1.TopologySpreadConstraint{{LabelSelector: app, WhenUnsatisfiable: corev1.DoNotSchedule}},
		Affinity: &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{LabelSelector: app}},
		}},
	}))
	c.Spec.PodTemplate.Metadata = &v1alpha1.PodMetadata{Labels: app.MatchLabels}
	pod, observed := member.Pod(c, spectest.Bootstrapped(c, 0, "3.6.16"), state.Start{}), spectest.Observed(c)
	for _, rule := range []*metav1.LabelSelector{
		pod.Spec.TopologySpreadConstraints[0].LabelSelector,
		pod.Spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution[0].LabelSelector,
	} {
		selector, err := metav1.LabelSelectorAsSelector(rule)
		if err != nil {
			t.Fatal(err)
		}
		for name, tc := range map[string]struct {
			labels labels.Set
			want   bool
		}{
			"a member":       {pod.Labels, true},
			"another etcd":   {app.MatchLabels, true},
			"a restore":      {helperPod(c, observed.PodSettings, "", metadata.ComponentSalvage, "").Labels, false},
			"a restore test": {ArchiveKeeper(observed.Object, observed.PodSettings, spectest.Archive(), nil).Spec.JobTemplate.Spec.Template.Labels, false},
		} {
			if got := selector.Matches(tc.labels); got != tc.want {
				t.Errorf("%s selects %s: %t, want %t", selector, name, got, tc.want)
			}
		}
	}
}
