package observe

import (
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
)

// policiesInterval limits how often all NetworkPolicies are listed, because a takeover can wait days for approval.
const policiesInterval = 15 * time.Second

// networkPoliciesCheck is the last check of the NetworkPolicies, for one generation of the spec.
type networkPoliciesCheck struct {
	found      state.BlockingNetworkPolicies
	at         time.Time
	generation int64
}

// readNetworkPolicies finds the NetworkPolicies that would cut off the clients of the etcd that is taken over. The
// cache has only the operator's own NetworkPolicies.
func (s *takeoverSourceReader) readNetworkPolicies(ctx context.Context) {
	if s.r.Trial() == nil {
		return
	}
	last, generation := &s.known.policies, s.c.Object.Generation
	if last.generation != generation || s.c.Now.Sub(last.at) >= policiesInterval {
		*last = networkPoliciesCheck{s.findBlockingNetworkPolicies(ctx), s.c.Now, generation}
	}
	s.c.Source.Policies = last.found
}

func (s *takeoverSourceReader) findBlockingNetworkPolicies(ctx context.Context) (found state.BlockingNetworkPolicies) {
	var (
		services  corev1.ServiceList
		pods      corev1.PodList
		namespace corev1.Namespace
	)
	obj, here := s.c.Object, client.InNamespace(s.c.Object.Namespace)
	if len(s.namespaces) > 0 {
		found.Unknown = "the NetworkPolicies of the namespaces that the operator does not watch"
	}
	policies, err := s.listNetworkPolicies(ctx)
	if len(policies) > 0 {
		err = errors.Join(s.live.List(ctx, &services, here), s.live.List(ctx, &pods, here),
			s.live.Get(ctx, client.ObjectKey{Name: obj.Namespace}, &namespace))
	}
	if err != nil {
		return state.BlockingNetworkPolicies{
			Unknown: "the NetworkPolicies (" + state.StripVaryingErrorParts(err.Error()) + ")",
		}
	}
	source := network.SourceTargets(s.c, services.Items, pods.Items)
	if len(source) == 0 && slices.ContainsFunc(policies, func(p networkingv1.NetworkPolicy) bool {
		return len(p.Spec.Egress) > 0
	}) {
		found.Unknown = "egress NetworkPolicies, because no Service in this namespace selects the source's Pods"
	}
	found.Egress = network.EgressToSourceOnly(obj, namespace.Labels, source, policies)
	found.Ingress = network.IngressWithoutClients(obj, policies)
	found.LeaveMembersOpen = network.LeavesMembersOpen(obj, source, policies)
	return found
}

func (s *takeoverSourceReader) listNetworkPolicies(ctx context.Context) (all []networkingv1.NetworkPolicy, err error) {
	namespaces := s.namespaces
	if len(namespaces) == 0 {
		namespaces = []string{corev1.NamespaceAll}
	}
	for _, namespace := range namespaces {
		var list networkingv1.NetworkPolicyList
		if err := s.live.List(ctx, &list, client.InNamespace(namespace)); err != nil {
			return nil, err
		}
		all = append(all, list.Items...)
	}
	return all, nil
}
