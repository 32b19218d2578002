package observe

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/test/kubetest"
)

func TestASpareNodeIsLookedForWhereVotersShareOne(t *testing.T) {
	together := func(slots ...int) *statetest.Builder {
		b := statetest.Formed(3)
		for _, slot := range slots {
			b.Member(slot, func(m *state.Member) { m.Pod.Node, m.Volume.Node = "node-0", "node-0" })
		}
		return b
	}
	node := func(name string, ready corev1.ConditionStatus) *corev1.Node {
		n := nodeIn(name, "a", ready)
		n.Status.Allocatable = resources.Requests(&v1alpha1.EtcdCluster{})
		return n
	}
	cordoned := node("node-1", corev1.ConditionTrue)
	cordoned.Spec.Unschedulable = true
	tests := map[string]struct {
		cluster *statetest.Builder
		other   *corev1.Node
		want    string
	}{
		"another one has no member": {together(1), node("node-1", corev1.ConditionTrue), "node-1"},
		"it takes no Pods":          {together(1), cordoned, ""},
		"it is not ready":           {together(1), node("node-1", corev1.ConditionFalse), ""},
		"all others have members":   {together(1), node("node-2", corev1.ConditionTrue), ""},
		"the user decides who is apart": {
			together(1).Spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Affinity: &corev1.Affinity{
					PodAntiAffinity: &corev1.PodAntiAffinity{
						RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{TopologyKey: corev1.LabelHostname}},
					},
				}}}
			}), node("node-1", corev1.ConditionTrue), "",
		},
		"the members are apart, as is good": {together(), node("node-3", corev1.ConditionTrue), ""},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			c, api := test.cluster.Build(), kubetest.New(t, node("node-0", corev1.ConditionTrue), test.other)
			if err := (&Observer{Live: api}).readSpare(t.Context(), api, c); err != nil {
				t.Fatal(err)
			}
			if c.Spare != test.want {
				t.Errorf("the spare node is %q, want %q", c.Spare, test.want)
			}
		})
	}
}
