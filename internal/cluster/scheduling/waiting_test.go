package scheduling

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// The node has four CPUs. The member and an application use three of them.
func TestWouldTakeRoom_OnlyAPodThatWaitsForIt(t *testing.T) {
	requesting := func(cpu string) corev1.Pod {
		requests := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)}
		return corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Resources: corev1.ResourceRequirements{Requests: requests}}}}}
	}
	unschedulable := func(why string) func(*corev1.Pod, *corev1.Node) {
		return func(p *corev1.Pod, _ *corev1.Node) {
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Message: "0/1 nodes are available: " + why}}
		}
	}
	for name, row := range map[string]struct {
		cpu    string
		change func(waiting *corev1.Pod, node *corev1.Node)
		// partial means that the operator sees only some namespaces.
		partial, takes bool
	}{
		"it waits for room that unseen Pods use": {cpu: "1", partial: true, takes: true, change: unschedulable("1 Insufficient cpu")},
		"it waits for its volume":                {cpu: "1", partial: true, change: unschedulable("pod has unbound PersistentVolumeClaims")},
		"it waits for room on other nodes":       {cpu: "1", change: unschedulable("1 Insufficient cpu")},
		"it fits in the member's place":          {cpu: "2", takes: true},
		"it fits already":                        {cpu: "1"},
		"it would still not fit":                 {cpu: "2100m"},
		"the node has no slot left": {cpu: "0", takes: true, change: func(_ *corev1.Pod, n *corev1.Node) {
			n.Status.Allocatable[corev1.ResourcePods] = resource.MustParse("2")
		}},
		"it needs a GPU": {cpu: "2", change: func(p *corev1.Pod, _ *corev1.Node) {
			p.Spec.Containers[0].Resources.Requests["example.com/gpu"] = resource.MustParse("1")
		}},
		"it selects other nodes": {cpu: "2", change: func(p *corev1.Pod, _ *corev1.Node) { p.Spec.NodeSelector = map[string]string{"a": "b"} }},
		"the node is dedicated": {cpu: "2", change: func(_ *corev1.Pod, n *corev1.Node) {
			n.Spec.Taints = []corev1.Taint{{Key: "etcd", Effect: corev1.TaintEffectNoSchedule}}
		}},
		"a queue holds it":            {cpu: "2", change: func(p *corev1.Pod, _ *corev1.Node) { p.Spec.SchedulingGates = []corev1.PodSchedulingGate{{}} }},
		"the member would preempt it": {cpu: "2", change: func(p *corev1.Pod, _ *corev1.Node) { p.Spec.Priority = new(int32(-1)) }},
	} {
		member, waiting := requesting("1"), requesting(row.cpu)
		member.UID = "member"
		node := &corev1.Node{Status: corev1.NodeStatus{Allocatable: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("4")}}}
		if row.change != nil {
			row.change(&waiting, node)
		}
		seen := Occupancy{Node: node, Pods: []corev1.Pod{member, requesting("2")}, Partial: row.partial}
		if takes := MayRunOn(&waiting, node) && seen.WouldTakeRoom(&waiting, member.UID); takes != row.takes {
			t.Errorf("%s: it takes the room: %t", name, takes)
		}
	}
}
