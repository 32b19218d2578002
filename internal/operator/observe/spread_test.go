package observe

import (
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/test/kubetest"
)

func TestFindSpareNode_VotersShareANode(t *testing.T) {
	together := func(slots ...int) *statetest.Builder {
		b := statetest.Formed(3)
		for _, slot := range slots {
			b.Member(slot, func(m *state.Member) { m.Pod.Node, m.Volume.Node = "node-0", "node-0" })
		}
		return b
	}
	node := func(name string, ready corev1.ConditionStatus) *corev1.Node {
		n := nodeIn(name, "a", ready)
		n.Status.Allocatable = member.Requests(&v1alpha1.EtcdCluster{})
		return n
	}
	cordoned := node("node-1", corev1.ConditionTrue)
	cordoned.Spec.Unschedulable = true
	tests := map[string]struct {
		cluster *statetest.Builder
		other   *corev1.Node
		want    string
	}{
		"another node has no member": {together(1), node("node-1", corev1.ConditionTrue), "node-1"},
		"the free node is cordoned":  {together(1), cordoned, ""},
		"the free node is not ready": {together(1), node("node-1", corev1.ConditionFalse), ""},
		"all others have members":    {together(1), node("node-2", corev1.ConditionTrue), ""},
		"the user set an anti-affinity": {
			together(1).Spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Affinity: &corev1.Affinity{
					PodAntiAffinity: &corev1.PodAntiAffinity{
						RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
							{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{}},
						},
					},
				}}}
			}), node("node-1", corev1.ConditionTrue), "",
		},
		"the members are already spread": {together(), node("node-3", corev1.ConditionTrue), ""},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			c, api := test.cluster.Build(), kubetest.New(t, node("node-0", corev1.ConditionTrue), test.other)
			o := &Observer{Live: api}
			if err := errors.Join(o.readNodes(t.Context(), api, c), o.findSpareNode(t.Context(), api, c)); err != nil {
				t.Fatal(err)
			}
			if c.Spare != test.want {
				t.Errorf("the spare node is %q, want %q", c.Spare, test.want)
			}
		})
	}
}

func TestCountZones_MajorityInOneZone(t *testing.T) {
	for want, zones := range map[string][]string{"a": {"a", "a", "b", "c"}, "": {"a", "a", "b", ""}} {
		api := kubetest.New(t)
		for i, zone := range zones {
			n := nodeIn(fmt.Sprint("node-", i), zone, corev1.ConditionTrue)
			n.Labels = map[string]string{corev1.LabelTopologyZone: zone}
			if err := api.Create(t.Context(), n); err != nil {
				t.Fatal(err)
			}
		}
		c, o := statetest.Formed(3).Build(), &Observer{Live: api}
		if err := errors.Join(o.readNodes(t.Context(), api, c), o.countZones(t.Context(), api, c)); err != nil {
			t.Fatal(err)
		}
		if got := c.AvoidableMajorityZone(); got != want {
			t.Errorf("with the zones %q the majority is reported in %q, want %q", zones, got, want)
		}
	}
}
