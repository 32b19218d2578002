//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/verdict"
)

// In these tests, Kubernetes needs its real 50 s to notice a failed node. All tests share the nodes, so these do not
// run in parallel.

// outOfServicesWithin is how long a silent member may get new clients. It takes about 6 s on an idle machine.
const outOfServicesWithin = 15 * time.Second

func TestSilentMember_DeadNodeGetsNoClientsAndBlocksEvictions(t *testing.T) {
	c := newSilentMemberTest(t)
	ids, writing, connections := c.ids(), c.write(), c.probeClientService()
	c.eventually("waiting until a healthy cluster allows an eviction", settle, func(ctx context.Context) string {
		return errorText(c.evictInDryRun(ctx))
	})

	failure, bringBack := c.silence(framework.PowerLoss)
	c.eventually("waiting until the status says both facts", 10*time.Second, func(context.Context) string {
		obj := c.get()
		return cmp.Or(framework.Mentions(obj, v1alpha1.ConditionReady, "gets no new clients"),
			framework.Mentions(obj, v1alpha1.ConditionReady, "PodDisruptionBudget"))
	})
	c.staysSo("evicting a second member", 5*time.Second, func(ctx context.Context) string {
		if err := c.evictInDryRun(ctx); !apierrors.HasStatusCause(err, policyv1.DisruptionBudgetCause) {
			return fmt.Sprintf("the PodDisruptionBudget does not refuse it (%v)", err)
		}
		return c.victimIs(metadata.RoleLeaving, true)
	})

	c.must(failure.AwaitNotReady(c.ctx))
	c.eventually("waiting until readiness alone keeps clients away", time.Minute, func(ctx context.Context) string {
		var pdb policyv1.PodDisruptionBudget
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(c.pdb()), &pdb); err != nil || pdb.Spec.MinAvailable.IntValue() != 2 {
			return fmt.Sprintf("minAvailable is %v, want 2 (%v)", pdb.Spec.MinAvailable, err)
		}
		return c.victimIs(metadata.RoleVoter, false)
	})
	writing.continues()
	c.connectionsRecovered(connections, failure)

	bringBack()
	c.ready()
	c.eventually("waiting until the member gets clients again", settle, c.victimGetsClients)
	c.isProtectedFromEvictions(2)
	c.sameMembers(ids)
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

func TestSilentMember_ReturnsFromShortPartitionAndIsNotSlow(t *testing.T) {
	// A member is reported after it has been slow for 30 s.
	const partition, slowWithin = 25 * time.Second, 45 * time.Second
	c := newSilentMemberTest(t)
	writing, connections := c.write(), c.probeClientService()

	failure, heal := c.silence(framework.Partition)
	c.staysSo("during the partition", time.Until(failure.Start.Add(partition)), func(context.Context) string {
		return cmp.Or(c.victimIs(metadata.RoleLeaving, true), c.reportedSlow())
	})
	heal()
	c.staysSo("after the partition", slowWithin, func(context.Context) string { return c.reportedSlow() })
	c.eventually("waiting until the member gets clients again", 10*time.Second, c.victimGetsClients)
	c.connectionsRecovered(connections, failure)

	c.ready()
	c.isProtectedFromEvictions(2)
	before, now := c.victim.Status.ContainerStatuses[0], c.pod(c.victim.Name).Status.ContainerStatuses[0]
	if now.ContainerID != before.ContainerID {
		c.broken("%s was restarted", c.victim.Name)
	}
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

// silentMemberTest is a cluster with one member on each node.
type silentMemberTest struct {
	*cluster
	// victim is a follower whose node will fail. The survivor shares a node with the leading operator and the clients.
	victim, survivor *corev1.Pod
}

func newSilentMemberTest(t *testing.T) *silentMemberTest {
	t.Helper()
	w := newWorld(t)
	w.localOnly()
	c := &silentMemberTest{cluster: w.create("demo", spec(3, spread))}
	members := c.ready().Status.Members
	operator, err := w.OperatorPod(w.ctx)
	w.must(err)
	leader := c.leader()
	for _, m := range members {
		if pod := c.pod(m.Name); pod.Spec.NodeName == operator.Spec.NodeName {
			c.survivor = pod
		} else if m.Name != leader {
			c.victim = pod
		}
	}
	if c.survivor == nil {
		t.Fatalf("no member runs on the operator's node %s: this test needs three nodes", operator.Spec.NodeName)
	}
	return c
}

func (c *silentMemberTest) probeClientService() *framework.Probe {
	c.t.Helper()
	c.eventually("waiting until the member gets clients", settle, c.victimGetsClients)
	network, err := c.NodeNetwork(c.ctx, c.survivor.Spec.NodeName)
	c.must(err)
	service := c.service("demo-client")
	c.must(c.Client.Get(c.ctx, client.ObjectKeyFromObject(service), service))
	address := net.JoinHostPort(service.Spec.ClusterIP, strconv.Itoa(metadata.ClientPort))
	probe := network.ProbeConnections(c.ctx, address)
	c.t.Cleanup(func() { probe.Stop() })
	return probe
}

// silence lets the victim's node fail, and waits until the operator has acted although Kubernetes has noticed nothing.
func (c *silentMemberTest) silence(fault framework.NodeFault) (_ *framework.NodeFailure, end func()) {
	c.t.Helper()
	failure, err := c.FailNode(c.ctx, c.victim.Spec.NodeName, fault)
	end = c.atLast("bring "+c.victim.Spec.NodeName+" back", failure.End)
	c.must(err)
	c.eventually("waiting until the member leaves the Services", time.Until(failure.Start.Add(outOfServicesWithin)),
		func(context.Context) string { return c.victimIs(metadata.RoleLeaving, true) })
	return failure, end
}

// connectionsRecovered stops the probe, and checks that the failure reached it, but only briefly.
func (c *silentMemberTest) connectionsRecovered(probe *framework.Probe, failure *framework.NodeFailure) {
	c.t.Helper()
	failed := probe.Stop().Since(failure.Start)
	if len(failed) == 0 {
		c.t.Fatal("no new connection failed, so the probe never reached the silent member")
	}
	last := failed[len(failed)-1].Sub(failure.Start).Round(100 * time.Millisecond)
	c.t.Logf("%d new connections failed, the last one %s after the node", len(failed), last)
	if last > outOfServicesWithin {
		verdict.TooSlow(c.t, "a new connection failed %s after the node, want at most %s", last, outOfServicesWithin)
	}
}

func (c *silentMemberTest) victimIs(role string, ready bool) string {
	pod := c.pod(c.victim.Name)
	if got := pod.Labels[metadata.LabelRole]; got != role || framework.PodReady(pod) != ready {
		return fmt.Sprintf("%s has the role %q and ready is %t, want %q and %t", pod.Name, got, framework.PodReady(pod), role, ready)
	}
	return ""
}

// victimGetsClients checks the client Service and the member's own.
func (c *silentMemberTest) victimGetsClients(ctx context.Context) string {
	serves := func(s discoveryv1.EndpointSlice) bool {
		return slices.ContainsFunc(s.Endpoints, func(e discoveryv1.Endpoint) bool {
			return e.TargetRef != nil && e.TargetRef.Name == c.victim.Name && ptr.Deref(e.Conditions.Ready, false)
		})
	}
	for _, service := range []string{"demo-client", c.victim.Name} {
		var list discoveryv1.EndpointSliceList
		err := c.Client.List(ctx, &list, client.InNamespace(c.namespace), client.MatchingLabels{discoveryv1.LabelServiceName: service})
		if err != nil || !slices.ContainsFunc(list.Items, serves) {
			return fmt.Sprintf("the Service %s does not lead to %s (%v)", service, c.victim.Name, err)
		}
	}
	return ""
}

func (c *silentMemberTest) evictInDryRun(ctx context.Context) error {
	return c.Client.SubResource("eviction").Create(ctx, c.survivor,
		&policyv1.Eviction{DeleteOptions: &metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}}})
}

func (c *silentMemberTest) reportedSlow() string {
	obj := c.get()
	if slices.ContainsFunc(obj.Status.Members, func(m v1alpha1.MemberStatus) bool { return m.Slow != nil }) ||
		slices.ContainsFunc(obj.Status.Conditions, func(c metav1.Condition) bool { return c.Reason == v1alpha1.ReasonMemberSlow }) {
		return "a member is reported as slow: " + framework.ShortStatus(obj)
	}
	return ""
}
