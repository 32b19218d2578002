//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/network"
)

// wantedPorts: 2380 for members and the operator, 2379 for archivers and clients too, 2381 for the operator and
// archivers.
const wantedPorts = "2380 for 2, 2379 for 4, 2381 for 2"

// This test checks the object. TestJourney_DefaultDenyNamespace checks its effect.
func TestNetworkPolicy_FollowsSpec(t *testing.T) {
	t.Parallel()
	clients := networkingv1.NetworkPolicyPeer{
		PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "shop"}},
	}
	c := newWorld(t).create("demo", spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.NetworkPolicy = &v1alpha1.NetworkPolicySpec{Clients: []networkingv1.NetworkPolicyPeer{clients}}
	}))
	c.ready()
	policy := c.networkPolicy()
	c.must(c.Client.Get(c.ctx, client.ObjectKeyFromObject(policy), policy))
	if got := ingressPorts(policy); got != wantedPorts {
		t.Errorf("the policy allows %s, want %s", got, wantedPorts)
	}

	c.must(c.Edit(c.ctx, policy, func() { policy.Spec.Ingress = []networkingv1.NetworkPolicyIngressRule{{}} }))
	c.eventually("waiting until an edited policy is repaired", settle, func(ctx context.Context) string {
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(policy), policy); err != nil {
			return err.Error()
		}
		if got := ingressPorts(policy); got != wantedPorts {
			return "the policy allows " + got
		}
		return ""
	})

	old := policy.GetUID()
	c.must(c.Client.Delete(c.ctx, policy))
	c.eventually("waiting until a deleted policy is back", settle, func(ctx context.Context) string {
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(policy), policy); err != nil {
			return err.Error()
		}
		if policy.GetUID() == old {
			return "the deleted one is still there"
		}
		return ""
	})

	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.NetworkPolicy = nil })
	ctx, cancel := c.within(settle)
	defer cancel()
	c.must(c.AwaitGone(ctx, c.networkPolicy()))
	c.ready()
}

func (c *cluster) networkPolicy() *networkingv1.NetworkPolicy {
	return &networkingv1.NetworkPolicy{
		Namespace: c.namespace, Name: network.NetworkPolicyName(c.key.Name)}
}

// ingressPorts describes how many peers may reach each port. An allow-all rule has neither ports nor peers.
func ingressPorts(p *networkingv1.NetworkPolicy) string {
	out := ""
	for i, rule := range p.Spec.Ingress {
		if i > 0 {
			out += ", "
		}
		port := "all ports"
		if len(rule.Ports) == 1 && rule.Ports[0].Port != nil {
			port = rule.Ports[0].Port.String()
		}
		out += fmt.Sprintf("%s for %d", port, len(rule.From))
	}
	return out
}
