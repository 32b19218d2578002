package sim

import (
	"slices"
	"strings"
	"testing"

	policyv1 "k8s.io/api/policy/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// expectRouting checks which Pods the client Service selects, ready or not, and how many the PDB protects.
func (p *nodePool) expectRouting(t *testing.T, when string, minAvailable int, selected ...string) {
	t.Helper()
	var got []string
	for _, pod := range p.voterPods() {
		if p.selects(metadata.ClientServiceName(clusterName), pod) {
			got = append(got, pod.Name)
		}
	}
	protected := view[*policyv1.PodDisruptionBudget](p.store)[0].Spec.MinAvailable.IntValue()
	if !slices.Equal(got, selected) || protected != minAvailable {
		t.Fatalf("%s: the Service selects %v, and the PDB protects %d; want %v and %d\n%s", when, got, protected, selected,
			minAvailable, describeStatus(p.cluster()))
	}
}

func TestSilent_DeadNode(t *testing.T) {
	for _, dead := range []string{"demo-0", "demo-1", "demo-2"} { // one of them leads
		t.Run(dead, func(t *testing.T) {
			p := newNodePool(t, localIn("aaa"))
			p.apply(3)
			p.rest()
			all := []string{"demo-0", "demo-1", "demo-2"}
			node := p.pod(dead).Spec.NodeName
			p.kube.powerOff(node)
			p.steps(6)
			p.expectRouting(t, "after 6 s", 3, slices.DeleteFunc(slices.Clone(all), func(name string) bool { return name == dead })...)
			status := describeStatus(p.cluster())
			if !strings.Contains(status, "gets no new clients") || !strings.Contains(status, "PodDisruptionBudget allows no eviction") {
				t.Errorf("the status does not say what the operator has done:\n%s", status)
			}
			p.steps(50)
			p.expectRouting(t, "once the Pod is unready", 2, all...)
			p.kube.powerOn(node)
			p.rest()
			p.expectRouting(t, "after the node's return", 2, all...)
		})
	}
}

func TestSilent_ShortPartition(t *testing.T) {
	p := newNodePool(t, localIn("aaa"))
	p.apply(3)
	p.rest()
	pod := p.pod("demo-2")
	for range 3 {
		p.partition(pod.Spec.NodeName, true)
		p.steps(25)
		p.expectRouting(t, "during the partition", 3, "demo-0", "demo-1")
		p.partition(pod.Spec.NodeName, false)
		p.steps(5)
		p.expectRouting(t, "after the partition", 2, "demo-0", "demo-1", "demo-2")
	}
	if p.pod("demo-2").UID != pod.UID {
		t.Error("demo-2 was restarted")
	}
}
