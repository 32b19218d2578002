package scheduling

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/member"
)

// Neighbor is a Pod of the same cluster that has a node, with the request that it was scheduled with.
type Neighbor struct {
	Node    string
	Request Request
}

// HostsWithoutPreemption returns the sorted names of the nodes that could run the member without preempting a neighbor.
// It counts the neighbors' resources, and their anti-affinity, which also repels a Pod that has no such rule itself.
func (nodes Nodes) HostsWithoutPreemption(r Request, neighbors []Neighbor) []string {
	placed, left := Placement{}, slices.Clone(nodes)
	for _, n := range neighbors {
		placed[n.Node]++
		left.subtractAllocatable(n.Node, n.Request.Resources)
		left.excludeNodesNoLongerTolerated(n.Request.Tolerations, r.Tolerations)
		r.Separation = slices.Concat(r.Separation, n.Request.withOnlyConstraints(member.IsAntiAffinity).Separation)
	}
	return left.Hosts(r, placed)
}

// excludeNodesNoLongerTolerated marks the nodes as unusable whose taints a running member's tolerations (old) cover,
// but the new Pod's (kept) do not. The nodes' states assume all tolerations of the running Pods, because admission may
// have added some.
func (nodes Nodes) excludeNodesNoLongerTolerated(old, kept []corev1.Toleration) {
	for i, n := range nodes {
		if losesToleration(n.Node, old, kept) {
			nodes[i].State.Repels = true
		}
	}
}

// subtractAllocatable replaces the named node with a copy whose allocatable resources are reduced by used.
func (nodes Nodes) subtractAllocatable(name string, used corev1.ResourceList) {
	i := slices.IndexFunc(nodes, func(n Node) bool { return n.Name == name })
	if i < 0 {
		return
	}
	nodes[i].Node = nodes[i].DeepCopy()
	for resource, free := range nodes[i].Status.Allocatable {
		free.Sub(used[resource])
		nodes[i].Status.Allocatable[resource] = free
	}
}
