package act

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/network"
)

func TestKeptService_RevertsOnlyWhatTheSpecSets(t *testing.T) {
	service := func(spec v1alpha1.ClientServiceSpec) *corev1.Service {
		spec.Type = new(corev1.ServiceTypeLoadBalancer)
		return network.ClientService(&v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{ClientService: &spec}})
	}
	byHand := v1alpha1.ClientServiceSpec{
		NodePort: new(int32(30001)), LoadBalancerSourceRanges: []string{"192.0.2.0/24", "0.0.0.0/0"},
		ExternalTrafficPolicy: new(corev1.ServiceExternalTrafficPolicyLocal),
		IPFamilyPolicy:        new(corev1.IPFamilyPolicyPreferDualStack),
	}
	declared := v1alpha1.ClientServiceSpec{
		NodePort: new(int32(32379)), LoadBalancerSourceRanges: []string{"192.0.2.0/24"},
		ExternalTrafficPolicy: new(corev1.ServiceExternalTrafficPolicyCluster),
		IPFamilyPolicy:        new(corev1.IPFamilyPolicySingleStack),
	}
	narrower := byHand
	narrower.LoadBalancerSourceRanges = declared.LoadBalancerSourceRanges
	for name, tc := range map[string]struct{ spec, want v1alpha1.ClientServiceSpec }{
		"unset fields keep their values": {want: byHand},
		"fields of the spec win":         {declared, declared},
		"an added range is removed":      {narrower, narrower},
	} {
		t.Run(name, func(t *testing.T) {
			k := keptService(service(tc.spec))
			seen, _ := k.seen.(*corev1.Service)
			*seen = *service(byHand)
			if !k.same() {
				k.repair()
			}
			if diff := cmp.Diff(service(tc.want).Spec, seen.Spec); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestKeptService_SourceRangesGoWithTheLoadBalancer(t *testing.T) {
	k := keptService(network.ClientService(&v1alpha1.EtcdCluster{}))
	seen, _ := k.seen.(*corev1.Service)
	seen.Spec = corev1.ServiceSpec{Type: corev1.ServiceTypeLoadBalancer, LoadBalancerSourceRanges: []string{"192.0.2.0/24"}}
	if !k.blocksApply() {
		t.Fatal("the Service would be applied with source ranges, which Kubernetes refuses for its new type")
	}
	// Both must change at once, or the load balancer would be open to everyone in between.
	if k.repair(); k.blocksApply() || seen.Spec.Type != corev1.ServiceTypeClusterIP {
		t.Errorf("the repair leaves %+v", seen.Spec)
	}
}
