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

// HostsNextTo returns the sorted names of the nodes that could run the member without preempting a neighbor. It counts
// the neighbors' resources, and their anti-affinity, which also repels a Pod that has no such rule itself.
func (nodes Nodes) HostsNextTo(r Request, neighbors []Neighbor) []string {
	placed, left := Placement{}, slices.Clone(nodes)
	for _, n := range neighbors {
		placed[n.Node]++
		left.reserve(n.Node, n.Request.Resources)
		left.withdrawTolerations(n.Request.Tolerations, r.Tolerations)
		r.Separation = slices.Concat(r.Separation, n.Request.keeping(member.IsAntiAffinity).Separation)
	}
	return left.Hosts(r, placed)
}

// withdrawTolerations closes the nodes that a neighbor's template tolerates, and the new Pod's does not. The nodes'
// states assume all tolerations of the running Pods, because admission may have added some.
func (nodes Nodes) withdrawTolerations(old, kept []corev1.Toleration) {
	for i, n := range nodes {
		if losesToleration(n.Node, old, kept) {
			nodes[i].State.Repels = true
		}
	}
}

// reserve replaces the named node with a copy that can allocate that much less.
func (nodes Nodes) reserve(name string, used corev1.ResourceList) {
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
