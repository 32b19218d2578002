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
		r.Separation = slices.Concat(r.Separation, n.Request.keeping(member.IsAntiAffinity).Separation)
	}
	return left.Hosts(r, placed)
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
