package network

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

// peersOf selects Pods with the label app, in the cluster's namespace.
func peersOf(apps ...string) []networkingv1.NetworkPolicyPeer {
	var peers []networkingv1.NetworkPolicyPeer
	for _, app := range apps {
		peers = append(peers, networkingv1.NetworkPolicyPeer{
			PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": app}},
		})
	}
	return peers
}

func networkPolicy(clients, monitoring []networkingv1.NetworkPolicyPeer) *networkingv1.NetworkPolicy {
	return NetworkPolicy(spectest.Cluster(func(c *v1alpha1.EtcdCluster) {
		c.Spec.NetworkPolicy = &v1alpha1.NetworkPolicySpec{Clients: clients, Monitoring: monitoring}
	}), "")
}

func TestNetworkPolicyObjects(t *testing.T) {
	spectest.Golden(t, "network-policy-closed", networkPolicy(nil, nil))
	spectest.Golden(t, "network-policy-open-to-some", networkPolicy(peersOf("shop", "audit"), []networkingv1.NetworkPolicyPeer{{
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"kubernetes.io/metadata.name": "monitoring"}},
	}}))
}

func TestNetworkPolicy_Ingress(t *testing.T) {
	const members, operator, archiver = "members", "operator", "archiver"
	for name, tc := range map[string]struct {
		clients, monitoring []networkingv1.NetworkPolicyPeer
		want                map[int32][]string
	}{
		"no peers are named: members and the operator only": {
			want: map[int32][]string{
				metadata.PeerPort: {members, operator}, metadata.ClientPort: {members, operator, archiver}, metadata.MetricsPort: {operator, archiver},
			},
		},
		"empty lists are the same as none": {
			clients: []networkingv1.NetworkPolicyPeer{}, monitoring: []networkingv1.NetworkPolicyPeer{},
			want: map[int32][]string{
				metadata.PeerPort: {members, operator}, metadata.ClientPort: {members, operator, archiver}, metadata.MetricsPort: {operator, archiver},
			},
		},
		"clients reach the port of clients only": {
			clients: peersOf("shop", "audit"),
			want: map[int32][]string{
				metadata.PeerPort: {members, operator}, metadata.ClientPort: {members, operator, archiver, "shop", "audit"},
				metadata.MetricsPort: {operator, archiver},
			},
		},
		"monitoring reaches the metrics port only": {
			monitoring: peersOf("prometheus"),
			want: map[int32][]string{
				metadata.PeerPort: {members, operator}, metadata.ClientPort: {members, operator, archiver},
				metadata.MetricsPort: {operator, archiver, "prometheus"},
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			policy := networkPolicy(tc.clients, tc.monitoring)
			got := map[int32][]string{}
			for _, rule := range policy.Spec.Ingress {
				// In a NetworkPolicy, a rule without peers lets everybody in, and one without ports opens all of them.
				if len(rule.From) == 0 || len(rule.Ports) == 0 {
					t.Errorf("a rule is open to everybody or for all ports: %+v", rule)
				}
				for _, port := range rule.Ports {
					got[port.Port.IntVal] = append(got[port.Port.IntVal], peerNames(rule.From)...)
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("who reaches which port (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff([]networkingv1.PolicyType{networkingv1.PolicyTypeIngress}, policy.Spec.PolicyTypes); diff != "" {
				t.Errorf("policy types (-want +got):\n%s", diff)
			}
		})
	}
}

// peerNames names members, operator, and others by their label app.
func peerNames(peers []networkingv1.NetworkPolicyPeer) []string {
	var names []string
	for _, p := range peers {
		switch of := p.PodSelector.MatchLabels; {
		case of[metadata.LabelCluster] == "demo" && p.NamespaceSelector == nil:
			names = append(names, "members")
		case of[metadata.ComponentLabel] == metadata.OperatorComponent && p.NamespaceSelector != nil:
			names = append(names, "operator")
		case of[jobs.LabelArchived] == "demo" && p.NamespaceSelector == nil:
			names = append(names, "archiver")
		default:
			names = append(names, of["app"])
		}
	}
	return names
}

func TestNetworkPolicy_SelectsOwnMembers(t *testing.T) {
	selector, err := metav1.LabelSelectorAsSelector(&networkPolicy(nil, nil).Spec.PodSelector)
	if err != nil {
		t.Fatal(err)
	}
	other := spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Name = "demo-1" })
	for _, tc := range []struct {
		what    string
		cluster *v1alpha1.EtcdCluster
		voter   bool
		want    bool
	}{
		{"a voter", spectest.Cluster(), true, true},
		{"a learner", spectest.Cluster(), false, true},
		{"a voter of demo-1", other, true, false},
	} {
		pod := member.Pod(tc.cluster, spectest.Bootstrapped(tc.cluster, 0, "3.6.16"), state.Start{InitialCluster: "list", Voter: tc.voter})
		if got := selector.Matches(labels.Set(pod.Labels)); got != tc.want {
			t.Errorf("the policy of demo concerns %s: %t, want %t", tc.what, got, tc.want)
		}
	}
}

func TestNetworkPolicy_OperatorNamespace(t *testing.T) {
	c := spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.NetworkPolicy = &v1alpha1.NetworkPolicySpec{} })
	for operator, want := range map[string]string{"platform": "kubernetes.io/metadata.name=platform", "": "<none>"} {
		for _, rule := range append(NetworkPolicy(c, operator, 2382).Spec.Ingress, ArchiverPolicy(c, operator).Spec.Ingress...) {
			var got []string
			for _, peer := range rule.From {
				if peer.NamespaceSelector != nil {
					got = append(got, metav1.FormatLabelSelector(peer.NamespaceSelector))
				}
			}
			if diff := cmp.Diff([]string{want}, got); diff != "" {
				t.Errorf("other namespaces at port %s (-want +got):\n%s", rule.Ports[0].Port, diff)
			}
		}
	}
}
