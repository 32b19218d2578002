package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
)

// readServices finds the peer Service, the slots that have Services, and the Services that leave slow members
// out.
func readServices(ctx context.Context, reader client.Reader, c *state.Cluster, in []client.ListOption) error {
	var services corev1.ServiceList
	if err := reader.List(ctx, &services, append(slices.Clip(in), client.UnsafeDisableDeepCopy)...); err != nil {
		return fmt.Errorf("list the Services: %w", err)
	}
	for i := range services.Items {
		svc := &services.Items[i]
		c.Steered = c.Steered || network.Steered(svc)
		slot, ofSlot := metadata.ParseSlot(c.Object.Name, cmp.Or(svc.Labels[metadata.LabelMember], svc.Name))
		switch component := svc.Labels[metadata.ComponentLabel]; {
		case svc.Name == metadata.PeerServiceName(c.Object.Name):
			families := svc.Spec.IPFamilies
			c.PeerService = &state.PeerService{IPv6: len(families) > 0 && families[0] == corev1.IPv6Protocol}
		case !ofSlot, svc.DeletionTimestamp != nil:
		case svc.Name == metadata.PeerAddressName(c.Object.Name, slot):
			c.PeerAddresses = copyMapWithEntry(c.PeerAddresses, slot, svc.Spec.ClusterIP)
		case svc.Name == metadata.MemberServiceName(c.Object.Name, slot) && component == metadata.ComponentMemberService:
			c.MemberServices = append(c.MemberServices, slot)
			if network.Steered(svc) {
				c.AvoidedSlots = append(c.AvoidedSlots, slot)
			}
		}
	}
	slices.Sort(c.AvoidedSlots)
	slices.Sort(c.MemberServices)
	return nil
}

// countedPerService are the ResourceQuota resources that each Service with a selector counts against.
var countedPerService = []corev1.ResourceName{
	corev1.ResourceServices, "count/services", "count/endpoints", "count/endpointslices.discovery.k8s.io",
}

func (o *Observer) readServiceQuotas(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	var quotas corev1.ResourceQuotaList
	if err := reader.List(ctx, &quotas, client.InNamespace(c.Object.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list the ResourceQuotas: %w", err)
	}
	for _, q := range quotas.Items {
		for _, name := range countedPerService {
			if hard, limited := q.Spec.Hard[name]; limited {
				used := q.Status.Used[name]
				c.ServiceQuotas = append(c.ServiceQuotas, state.ServiceQuota{Name: q.Name, Free: hard.Value() - used.Value()})
			}
		}
	}
	slices.SortStableFunc(c.ServiceQuotas, func(a, b state.ServiceQuota) int { return cmp.Compare(a.Name, b.Name) })
	return nil
}
