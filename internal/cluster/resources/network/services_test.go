package network

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestServiceObjects(t *testing.T) {
	spectest.Golden(t, "service-peers", PeerService(spectest.Cluster()))
	spectest.Golden(t, "service-client-default", ClientService(spectest.Cluster()))
	spectest.Golden(t, "service-client-load-balancer", ClientService(spectest.Cluster(func(c *v1alpha1.EtcdCluster) {
		c.Spec.ClientService = &v1alpha1.ClientServiceSpec{
			Type:              new(corev1.ServiceTypeLoadBalancer),
			Labels:            map[string]string{"team": "a"},
			Annotations:       map[string]string{"cloud.example/internal": "true"},
			LoadBalancerClass: new("cloud.example/l4"),
		}
	})))
	spectest.Golden(t, "service-member", MemberService(spectest.Cluster(), 1))
	spectest.Golden(t, "disruption-budget", PDB(spectest.Cluster(), 2))
}

func TestSelectors(t *testing.T) {
	pod := func(c *v1alpha1.EtcdCluster, slot int, voter bool) labels.Set {
		return member.Pod(c, spectest.Bootstrapped(c, slot, "3.6.16"), state.Start{InitialCluster: "list", Voter: voter}).Labels
	}
	c := spectest.Cluster()
	prefixed := spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Name = "demo-1" })
	candidates := map[string]labels.Set{
		"voter 0":           pod(c, 0, true),
		"voter 1":           pod(c, 1, true),
		"learner 2":         pod(c, 2, false),
		"voter of demo-1":   pod(prefixed, 1, true),
		"learner of demo-1": pod(prefixed, 0, false),
	}
	pdb, err := metav1.LabelSelectorAsSelector(PDB(c, 2).Spec.Selector)
	if err != nil {
		t.Fatal(err)
	}
	of := func(s *corev1.Service) labels.Selector { return labels.Set(s.Spec.Selector).AsSelector() }
	for name, tc := range map[string]struct {
		selector labels.Selector
		want     []string
	}{
		"Selector":             {metadata.Selector("demo").AsSelector(), []string{"voter 0", "voter 1", "learner 2"}},
		"peer Service":         {of(PeerService(c)), []string{"voter 0", "voter 1", "learner 2"}},
		"client Service":       {of(ClientService(c)), []string{"voter 0", "voter 1"}},
		"member Service 1":     {of(MemberService(c, 1)), []string{"voter 1"}},
		"member Service 2":     {of(MemberService(c, 2)), nil},
		"disruption budget":    {pdb, []string{"voter 0", "voter 1"}},
		"Selector of demo-1":   {metadata.Selector("demo-1").AsSelector(), []string{"voter of demo-1", "learner of demo-1"}},
		"client Svc of demo-1": {of(ClientService(prefixed)), []string{"voter of demo-1"}},
	} {
		wanted := map[string]bool{}
		for _, w := range tc.want {
			wanted[w] = true
		}
		for candidate, set := range candidates {
			if got := tc.selector.Matches(set); got != wanted[candidate] {
				t.Errorf("%s selects %s: %t, want %t", name, candidate, got, wanted[candidate])
			}
		}
	}
}

func TestNames_UniqueAcrossClusters(t *testing.T) {
	seen := map[string]string{}
	for _, name := range []string{
		"demo", "demo-0", "demo-1", "demo-0-0", "demo-client", "demo-peers", "demo-latch", "client",
	} {
		c := spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Name = name })
		names := map[string]string{
			"Service " + metadata.PeerServiceName(name):                             "peers",
			"Service " + metadata.ClientServiceName(name):                           "client",
			"ConfigMap " + metadata.LatchName(name):                                 "latch",
			"PodDisruptionBudget " + metadata.PDBName(name):                         "budget",
			"Pod " + metadata.MemberName(name, 0):                                   "Pod 0",
			"Pod " + metadata.MemberName(name, 1):                                   "Pod 1",
			"Service " + metadata.MemberServiceName(name, 0):                        "Service 0",
			"Service " + metadata.MemberServiceName(name, 1):                        "Service 1",
			"Claim " + metadata.VolumeName(name, 0, 1):                              "claim 0",
			"Claim " + member.Volume(c, spectest.Bootstrapped(c, 1, "3.6.16")).Name: "claim 1",
		}
		for key, what := range names {
			if other, taken := seen[key]; taken {
				t.Errorf("%s is both %s of %s and %s", key, what, name, other)
			}
			seen[key] = what + " of " + name
		}
	}
}

func TestServicesAndPDB_AlwaysOwned(t *testing.T) {
	c := spectest.Cluster(spectest.Reclaim(v1alpha1.ReclaimRetain))
	for _, obj := range []metav1.Object{PeerService(c), ClientService(c), MemberService(c, 0), PDB(c, 2)} {
		if owner := metav1.GetControllerOf(obj); owner == nil || owner.UID != spectest.UID {
			t.Errorf("%s has the owners %v", obj.GetName(), obj.GetOwnerReferences())
		}
	}
}
