package observe

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/scheduling"
	"github.com/quorate/quorate/internal/cluster/state"
)

// checkResizedPodsFitANode finds out whether any node has room for a member that is to get more cpu or memory, or whose
// node can never give it as much as the spec asks for. Recreating the Pod helps only if such a node exists.
func (o *Observer) checkResizedPodsFitANode(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	var nodes scheduling.Nodes
	for i := range c.Members {
		m := &c.Members[i]
		if m.Pod == nil || (!m.Pod.Resize.Infeasible && !m.Pod.Resize.TooLarge && !specAsksForMoreResources(c, m.Pod)) {
			continue
		}
		if nodes == nil {
			var err error
			if nodes, err = o.listNodes(ctx, reader, c); err != nil {
				return err
			}
		}
		request, err := schedulingRequestOf(ctx, reader, c, *m)
		if err != nil {
			return err
		}
		request.Separation = nil // a larger Pod is as far from the others as before
		m.Pod.Resize.Room = len(nodes.Hosts(request, nil)) > 0
	}
	return nil
}

func specAsksForMoreResources(c *state.Cluster, p *state.Pod) bool {
	return member.Edited(c.Object, p.Version, p.Applied).More
}

// schedulingRequestOf returns what the member's next Pod needs from a node, if the Pod is built from the current spec.
func schedulingRequestOf(
	ctx context.Context, reader client.Reader, c *state.Cluster, m state.Member,
) (scheduling.Request, error) {
	request := scheduling.RequestForNewMember(c.Object)
	if m.Volume == nil || m.Volume.PersistentVolume == "" {
		return request, nil // a PVC that is not bound yet follows the Pod to any node
	}
	pv, err := boundPV(ctx, reader, m.Volume)
	if pv == nil {
		request.Volume = &corev1.NodeSelector{} // which selects no node
	} else {
		request.Volume = scheduling.VolumeAffinity(pv)
	}
	return request, err
}
