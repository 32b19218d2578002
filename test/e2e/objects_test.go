//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

func (c *cluster) service(name string) *corev1.Service {
	return &corev1.Service{Namespace: c.namespace, Name: name}
}

func (c *cluster) pdb() *policyv1.PodDisruptionBudget {
	return &policyv1.PodDisruptionBudget{Namespace: c.namespace, Name: c.key.Name}
}

func TestObjects_DeletedServicesAndPDBRecreated(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	w := c.write()
	for _, obj := range []client.Object{
		c.service(metadata.PeerServiceName("demo")), c.service(metadata.ClientServiceName("demo")),
		c.service(metadata.MemberServiceName("demo", 1)), c.pdb(),
	} {
		key := client.ObjectKeyFromObject(obj)
		c.must(c.Client.Get(c.ctx, key, obj))
		old := obj.GetUID()
		c.must(c.Client.Delete(c.ctx, obj))
		c.eventually(fmt.Sprintf("waiting until %T %s is back", obj, key.Name), settle, func(ctx context.Context) string {
			if err := c.Client.Get(ctx, key, obj); err != nil {
				return err.Error()
			}
			if obj.GetUID() == old {
				return "the deleted one is still there"
			}
			return ""
		})
	}
	c.ready()
	c.isProtectedFromEvictions(2)
	c.answersAtEndpoints(3)
	w.nothingLost()
}

func TestObjects_EditedServicesAndPDBRepaired(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	clients := c.service(metadata.ClientServiceName("demo"))
	c.must(c.Edit(c.ctx, clients, func() {
		clients.Spec.Selector[metadata.LabelRole] = "nobody"
		clients.Spec.Ports[0].Port = 4001
	}))
	peers := c.service(metadata.PeerServiceName("demo"))
	c.must(c.Edit(c.ctx, peers, func() { peers.Spec.PublishNotReadyAddresses = false }))
	pdb := c.pdb()
	c.must(c.Edit(c.ctx, pdb, func() { pdb.Spec.MinAvailable = new(intstr.FromInt32(0)) }))

	c.eventually("waiting until the Services are repaired", settle, func(ctx context.Context) string {
		for _, svc := range []*corev1.Service{clients, peers} {
			if err := c.Client.Get(ctx, client.ObjectKeyFromObject(svc), svc); err != nil {
				return err.Error()
			}
		}
		if role := clients.Spec.Selector[metadata.LabelRole]; role != metadata.RoleVoter {
			return fmt.Sprintf("%s selects the role %q, want %q", clients.Name, role, metadata.RoleVoter)
		}
		if len(clients.Spec.Ports) != 1 || clients.Spec.Ports[0].Port != metadata.ClientPort {
			return fmt.Sprintf("%s has the ports %v, want only %d", clients.Name, clients.Spec.Ports, metadata.ClientPort)
		}
		if !peers.Spec.PublishNotReadyAddresses {
			return peers.Name + " does not publish addresses of members that are not ready"
		}
		return ""
	})
	c.isProtectedFromEvictions(2)
	c.answersAtEndpoints(3)
}

// leavesAlone waits until the cluster reports that the object has another owner, and checks that it is unchanged.
func (c *cluster) leavesAlone(obj client.Object) {
	c.t.Helper()
	created, labels := obj.GetUID(), obj.GetLabels()
	c.condition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonOwnershipConflict)
	c.event(v1alpha1.ReasonOwnershipConflict)
	c.must(c.Client.Get(c.ctx, client.ObjectKeyFromObject(obj), obj))
	if obj.GetUID() != created || len(obj.GetOwnerReferences()) > 0 || !maps.Equal(obj.GetLabels(), labels) {
		c.broken("%T %s was taken over: %v", obj, obj.GetName(), obj)
	}
}

func TestObjects_SecondPDBIsNamed(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, volumeSize("2Gi")))
	c.ready()
	c.kubectl("create", "poddisruptionbudget", "platform", "--selector="+metadata.LabelCluster, "--min-available=1")
	c.await("waiting for a note", func(obj *v1alpha1.EtcdCluster) string {
		return framework.Mentions(obj, v1alpha1.ConditionProgressing, "platform")
	})
}
