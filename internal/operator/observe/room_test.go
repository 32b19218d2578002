package observe

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/test/kubetest"
)

func TestReadResizeRoom(t *testing.T) {
	node := func(name, zone, cpu string, change ...func(*corev1.Node)) *corev1.Node {
		n := nodeIn(name, zone, corev1.ConditionTrue)
		n.Status.Allocatable = corev1.ResourceList{
			corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourceMemory: resource.MustParse("4Gi"),
		}
		for _, f := range change {
			f(n)
		}
		return n
	}
	asks := func(s *v1alpha1.EtcdClusterSpec) {
		s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
			Requests: corev1.ResourceList{
				corev1.ResourceCPU: resource.MustParse("8"), corev1.ResourceMemory: resource.MustParse("1Gi"),
			},
		}}}
	}
	selects := func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate.Spec.NodeSelector = map[string]string{"zone": "b"} }
	infeasible := func() *statetest.Builder {
		return statetest.Formed(3).Spec(asks).Member(1, func(m *state.Member) { m.Pod.Resize.Infeasible = true })
	}
	refused := func() *statetest.Builder {
		return statetest.Formed(3).Spec(asks).Member(1, func(m *state.Member) { m.Pod.Resize.TooLarge = true })
	}
	ephemeral := func() *statetest.Builder {
		return statetest.Ephemeral(3).Spec(asks).Member(1, func(m *state.Member) { m.Pod.Resize.TooLarge = true })
	}
	cordoned := func(n *corev1.Node) { n.Spec.Unschedulable = true }
	down := func(n *corev1.Node) { n.Status.Conditions[0].Status = corev1.ConditionFalse }
	tainted := func(n *corev1.Node) {
		n.Spec.Taints = []corev1.Taint{
			{Key: "node.kubernetes.io/unschedulable", Effect: corev1.TaintEffectNoSchedule}, // stale: the node was just uncordoned
			{Key: "node-role.kubernetes.io/control-plane", Effect: corev1.TaintEffectNoSchedule},
		}
	}
	leaving := func(n *corev1.Node) { // Karpenter taints a node, and does not cordon it
		n.Spec.Taints = []corev1.Taint{{Key: "karpenter.sh/disrupted", Effect: corev1.TaintEffectNoSchedule}}
	}
	windows := func(n *corev1.Node) { n.Labels[corev1.LabelOSStable] = "windows" }
	linux := func(n *corev1.Node) { n.Labels[corev1.LabelOSStable] = "linux" }
	tolerates := func(s *v1alpha1.EtcdClusterSpec) {
		s.PodTemplate.Spec.Tolerations = []corev1.Toleration{{
			Key: "node-role.kubernetes.io/control-plane", Operator: corev1.TolerationOpExists,
		}}
	}
	admitted := func(m *state.Member) {
		m.Pod.Tolerations = []corev1.Toleration{{Key: "node-role.kubernetes.io/control-plane", Operator: corev1.TolerationOpExists}}
	}
	limits := func(s *v1alpha1.EtcdClusterSpec) {
		asks(s)
		r := s.PodTemplate.Spec.Resources
		r.Limits, r.Requests = r.Requests, nil
	}
	unbound := func(m *state.Member) { m.Volume.PersistentVolume = "" }
	small := node("node-1", "a", "2")
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		zone    string // of the volume of demo-1
		nodes   []client.Object
		want    bool
	}{
		"no node is large enough":                             {infeasible(), "", []client.Object{small, node("node-2", "a", "7900m")}, false},
		"another node is large enough":                        {infeasible(), "", []client.Object{small, node("node-2", "a", "8")}, true},
		"the API server rejected the resize, and a node fits": {refused(), "", []client.Object{small, node("node-2", "a", "8")}, true},
		"its own node fits, but cannot resize":                {infeasible(), "", []client.Object{node("node-1", "a", "8")}, true},
		"the volume cannot attach to the large node":          {infeasible(), "a", []client.Object{small, node("node-2", "b", "8")}, false},
		"the volume can attach to the large node":             {infeasible(), "b", []client.Object{small, node("node-2", "b", "8")}, true},
		"the large node is cordoned":                          {infeasible(), "", []client.Object{small, node("node-2", "a", "8", cordoned)}, false},
		"the large node is being removed by an autoscaler":    {infeasible(), "", []client.Object{small, node("node-2", "a", "8", leaving)}, false},
		"the large node runs Windows":                         {infeasible(), "", []client.Object{small, node("node-2", "a", "8", windows)}, false},
		"the large node runs Linux":                           {infeasible(), "", []client.Object{small, node("node-2", "a", "8", linux)}, true},
		"the large node is not ready":                         {infeasible(), "", []client.Object{small, node("node-2", "a", "8", down)}, false},
		"the node selector excludes the large node":           {infeasible().Spec(selects), "", []client.Object{small, node("node-2", "a", "8")}, false},
		"the node selector matches the large node":            {infeasible().Spec(selects), "", []client.Object{small, node("node-2", "b", "8")}, true},
		"the large node has an untolerated taint":             {infeasible(), "", []client.Object{small, node("node-2", "a", "8", tainted)}, false},
		"the large node has a tolerated taint":                {infeasible().Spec(tolerates), "", []client.Object{small, node("node-2", "a", "8", tainted)}, true},
		"the large node has a taint whose toleration admission added": {
			infeasible().Member(0, admitted), "", []client.Object{small, node("node-2", "a", "8", tainted)}, true,
		},
		"a limit without a request counts as the request": {
			statetest.Formed(3).Spec(limits), "", []client.Object{small, node("node-2", "a", "7900m")}, false,
		},
		"an unbound PVC does not restrict the node": {
			infeasible().Member(1, unbound), "a", []client.Object{small, node("node-2", "b", "8")}, true,
		},
		"ephemeral storage does not restrict the node": {ephemeral(), "", []client.Object{small, node("node-2", "b", "8")}, true},
		"room is checked before the resize is tried": {
			statetest.Formed(3).Spec(asks), "", []client.Object{small, node("node-2", "a", "8")}, true,
		},
		"no search without larger requests": {
			statetest.Formed(3), "", []client.Object{small, node("node-2", "a", "8")}, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			objects := row.nodes
			c := row.cluster.Build()
			if !c.Ephemeral() {
				objects = append(objects, disk(row.cluster, 1, row.zone))
			}
			api := kubetest.New(t, objects...)
			o := &Observer{Live: api}
			if err := errors.Join(o.readNodes(t.Context(), api, c), o.checkResizedPodsFitANode(t.Context(), api, c)); err != nil {
				t.Fatal(err)
			}
			if got := c.Members[1].Pod.Resize.Room; got != row.want {
				t.Errorf("room is known: %t, want %t", got, row.want)
			}
		})
	}
}
