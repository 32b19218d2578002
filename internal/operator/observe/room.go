package observe

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// readRoom finds out whether any node has room for a member that is to get more cpu or memory, or whose node can never
// give it as much as the spec asks for. Only then does it help to create the Pod again.
func (o *Observer) readRoom(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	var nodes []corev1.Node
	for i := range c.Members {
		m := &c.Members[i]
		if m.Pod == nil || (!m.Pod.Resize.Infeasible && !m.Pod.Resize.TooLarge && !asksForMore(c, m.Pod)) {
			continue
		}
		if nodes == nil {
			var err error
			if nodes, err = o.listNodes(ctx, reader, c); err != nil {
				return err
			}
		}
		admitted, err := filterEligibleNodes(ctx, reader, c, m, nodes)
		if err != nil {
			return err
		}
		wanted := member.Requests(c.Object)
		m.Pod.Resize.Room = slices.ContainsFunc(admitted, func(n corev1.Node) bool { return hasCapacity(n, wanted) })
	}
	return nil
}

func asksForMore(c *state.Cluster, p *state.Pod) bool {
	return member.Edited(c.Object, p.Version, p.Applied).More
}

// filterEligibleNodes returns the nodes that could run the member: they accept new Pods, the spec admits them, and the
// member's volume can be attached there.
func filterEligibleNodes(
	ctx context.Context, reader client.Reader, c *state.Cluster, m *state.Member, nodes []corev1.Node,
) ([]corev1.Node, error) {
	// A PVC that is not bound yet follows the Pod to any node.
	var hosts []string
	bound := m.Volume != nil && m.Volume.PersistentVolume != ""
	if bound {
		pv, err := boundPV(ctx, reader, m.Volume)
		if err != nil || pv == nil {
			return nil, err
		}
		var disk state.PV
		if err := findHosts(pv, nodes, &disk); err != nil {
			return nil, err
		}
		hosts = disk.Hosts
	}
	required := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{})
	if t := c.Object.Spec.PodTemplate; t != nil && t.Spec != nil {
		required = nodeaffinity.NewRequiredNodeAffinity(t.Spec.NodeSelector, t.Spec.Affinity)
	}
	return slices.DeleteFunc(slices.Clone(nodes), func(n corev1.Node) bool {
		fits, err := required.Match(&n)
		s := c.Nodes[n.Name]
		open := s.Ready && !s.Unschedulable && !s.Repels
		return err != nil || !fits || !open || (bound && !slices.Contains(hosts, n.Name))
	}), nil
}

// hasCapacity reports whether the node's allocatable resources cover the requests. It ignores what other Pods use.
func hasCapacity(n corev1.Node, wanted corev1.ResourceList) bool {
	for name, quantity := range wanted {
		if allocatable := n.Status.Allocatable[name]; allocatable.Cmp(quantity) < 0 {
			return false
		}
	}
	return true
}
