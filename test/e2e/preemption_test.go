//go:build e2e

package e2e

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/verdict"
)

// Three ephemeral members share a node, where an autoscaler leaves them. One edit adds the production sample's
// PriorityClass and required zones. A new member with that class would preempt all voters, and their data with them.
// Each local node is a zone. The test cordons two, so it does not run in parallel.
func TestPreemption_ClassAndZonesInOneEditSpareEphemeralVoters(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	class := w.createPriorityClass()
	otherZones := strings.Fields(w.kubectl("get", "nodes", "-o=jsonpath={.items[1:].metadata.name}"))
	for _, node := range otherZones {
		w.cordon(node)
	}
	c := w.create("demo", spec(3, func(s *v1alpha1.EtcdClusterSpec) {
		s.Storage = v1alpha1.StorageSpec{Ephemeral: &v1alpha1.EphemeralStorage{}}
	}))
	formed := c.ready()
	voters, writing := c.incarnations(), c.write()

	c.edit(template(func(t *v1alpha1.PodTemplate) {
		t.Spec = &v1alpha1.PodSpec{PriorityClassName: &class, TopologySpreadConstraints: []corev1.TopologySpreadConstraint{
			{TopologyKey: corev1.LabelTopologyZone, MaxSkew: 1, MinDomains: new(int32(3)), WhenUnsatisfiable: corev1.DoNotSchedule},
		}}
	}))
	c.awaitUnschedulable("demo-3")
	c.reports("topology spread constraints")
	c.advises(reasons.PriorityClassHeld, "Add a node")
	writing.continues()
	for name, before := range voters {
		if pod := c.pod(name); pod.UID != before.pod || pod.DeletionTimestamp != nil {
			verdict.Broken(t, "%s was stopped, although no node has room for its successor", name)
		}
	}

	for _, node := range otherZones {
		w.open(node)
	}
	for _, m := range c.ready().Status.Members {
		if got := c.pod(m.Name).Spec.PriorityClassName; got != class {
			t.Errorf("%s has the PriorityClass %q, want %s", m.Name, got, class)
		}
	}
	if on := c.membersByNode(); len(on) != 3 {
		t.Errorf("the members run on %v, want three zones", slices.Sorted(maps.Keys(on)))
	}
	c.nothingPreempted()
	c.sameCluster(formed)
	writing.nothingLost()
}

// A class's value is immutable, so it is raised by creating the class again. The running voters keep the former value.
// The test cordons a node, so it does not run in parallel.
func TestPreemption_RaisedClassSparesVotersInADrain(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	class := w.createPriorityClass()
	c := w.create("demo", spec(3, template(func(t *v1alpha1.PodTemplate) {
		t.Spec = &v1alpha1.PodSpec{PriorityClassName: &class, TopologySpreadConstraints: []corev1.TopologySpreadConstraint{
			{TopologyKey: corev1.LabelHostname, MaxSkew: 1, MinDomains: new(int32(3)), WhenUnsatisfiable: corev1.DoNotSchedule},
		}}
	}), func(s *v1alpha1.EtcdClusterSpec) {
		s.Storage = v1alpha1.StorageSpec{Ephemeral: &v1alpha1.EphemeralStorage{}}
	}))
	formed := c.ready()
	writing, node := c.write(), c.pod("demo-0").Spec.NodeName

	w.kubectl("delete", "priorityclass", class)
	w.kubectl("create", "priorityclass", class, "--value=2000")
	w.cordon(node)
	w.must(w.Client.Delete(w.ctx, c.pod("demo-0")))
	c.advises(reasons.PriorityClassHeld, "Add a node")
	c.reports("topology spread constraints")
	writing.continues()
	c.nothingPreempted()

	w.open(node)
	c.ready()
	c.nothingPreempted()
	c.sameCluster(formed)
	writing.nothingLost()
}

// The kubelet evicts other Pods to resize a critical one. The test fills a node, so it does not run in parallel.
func TestPreemption_ResizeSparesAnotherClustersVoter(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	if !w.resizesInPlace() {
		t.Skip("this Kubernetes cannot resize Pods")
	}
	var nodes corev1.NodeList
	w.must(w.Client.List(w.ctx, &nodes))
	node := nodes.Items[len(nodes.Items)-1]
	taking := func(percent int64, class *string) func(*v1alpha1.EtcdClusterSpec) {
		share := resource.NewMilliQuantity(node.Status.Allocatable.Cpu().MilliValue()*percent/100, resource.DecimalSI)
		return template(func(t *v1alpha1.PodTemplate) {
			t.Spec = &v1alpha1.PodSpec{
				PriorityClassName: class, NodeSelector: map[string]string{corev1.LabelHostname: node.Name},
				Resources: &corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceCPU: *share}},
			}
		})
	}
	critical := new("system-cluster-critical")
	other, grows := w.create("other", spec(1, taking(50, nil))), w.create("grows", spec(1, taking(10, critical)))
	other.ready()
	grows.ready()
	otherBefore, growsBefore := other.incarnations(), grows.incarnations()

	grows.edit(taking(60, critical))
	grows.reports("could evict the voter " + w.namespace + "/other-0")
	t.Log(framework.ShortStatus(grows.get()))
	grows.staysSo("the resize must wait", 10*time.Second, grows.notReady)
	other.untouched(otherBefore, "")

	other.edit(taking(10, nil))
	other.ready()
	grows.ready()
	other.untouched(otherBefore, "")
	grows.untouched(growsBefore, "")
}

// createPriorityClass returns the name of a new class that outranks Pods without one.
func (w *world) createPriorityClass() string {
	w.t.Helper()
	class := &schedulingv1.PriorityClass{Name: "members-" + w.namespace, Value: 1000}
	w.must(w.Client.Create(w.ctx, class))
	w.atLast("delete the PriorityClass", func(ctx context.Context) error { return w.Client.Delete(ctx, class) })
	return class.Name
}

// awaitUnschedulable waits until the scheduler has found no node for the Pod for as long as a node takes to boot.
func (c *cluster) awaitUnschedulable(name string) {
	c.t.Helper()
	c.eventually("waiting until "+name+" is unschedulable", settle, func(ctx context.Context) string {
		c.nothingPreempted()
		var pod corev1.Pod
		if err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, &pod); err != nil {
			return err.Error()
		}
		if !isLongUnschedulable(pod) {
			return "the Pod is " + string(pod.Status.Phase)
		}
		return ""
	})
}

// nothingPreempted stops the test if the scheduler has reported the preemption of a Pod in the namespace.
func (c *cluster) nothingPreempted() {
	c.t.Helper()
	var events corev1.EventList
	c.must(c.Client.List(c.ctx, &events, client.InNamespace(c.namespace), client.MatchingFields{"reason": "Preempted"}))
	for _, e := range events.Items {
		c.broken("%s: %s", e.InvolvedObject.Name, e.Message)
	}
	if len(events.Items) > 0 {
		c.t.FailNow()
	}
}
