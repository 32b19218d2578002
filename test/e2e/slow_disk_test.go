//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// The simulation covers the return after five minutes. Here the member returns because the response is switched off.
func TestSlowMember_LeaderWithSlowDiskIsAvoided(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3))
	c.ready()
	written, writer := c.fill(), c.write()
	slow := c.pod(c.leader())
	others := slices.DeleteFunc([]string{"demo-0", "demo-1", "demo-2"}, func(name string) bool { return name == slow.Name })

	undo, err := c.SlowDisk(c.ctx, c.namespace, slow.Name, 8)
	c.must(err)
	t.Cleanup(func() { _ = undo() }) // the test checks the error of its own call
	restarted := c.replaced(slow)
	for _, m := range c.condition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonMemberSlow).Status.Members {
		if (m.Slow != nil && *m.Slow.Cause == v1alpha1.SlowDisk) != (m.Name == slow.Name) {
			t.Fatalf("the disk of %s is slow, and the status of %s has %+v", slow.Name, m.Name, m.Slow)
		}
	}
	c.ready()
	if c.leader() == slow.Name {
		t.Errorf("%s still leads", slow.Name)
	}
	c.leadsTo("demo-client", others...)
	c.leadsTo(slow.Name)
	c.leadsTo(others[0], others[0])
	t.Log(c.get().Status.Waits[0].Message)

	began := time.Now()
	other := c.pod(others[0])
	c.must(c.Client.Delete(c.ctx, other))
	t.Logf("%s was recreated after %s", other.Name, c.replaced(other).CreationTimestamp.Sub(began).Round(time.Second))
	c.leadsTo("demo-client", others...)
	if label := c.pod(slow.Name).Labels["quorate.dev/clients"]; label != "" {
		c.broken("%s was readmitted while %s was away: its label is %s", slow.Name, other.Name, label)
	}

	c.must(undo())
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Repair = &v1alpha1.RepairSpec{SlowMembers: new(v1alpha1.SlowMembersReport)}
	})
	c.leadsTo("demo-client", "demo-0", "demo-1", "demo-2")
	c.leadsTo(slow.Name, slow.Name)
	c.sameContainer(restarted)
	writer.nothingLost()
	c.holds(written)
}

// leadsTo waits until exactly these Pods are the ready endpoints of the Service.
func (c *cluster) leadsTo(service string, pods ...string) {
	c.t.Helper()
	c.eventually(fmt.Sprintf("waiting until %s leads to %v", service, pods), settle, func(ctx context.Context) string {
		var list discoveryv1.EndpointSliceList
		err := c.Client.List(ctx, &list, client.InNamespace(c.namespace),
			client.MatchingLabels{discoveryv1.LabelServiceName: service})
		var ready []string
		for _, slice := range list.Items {
			for _, e := range slice.Endpoints {
				if ptr.Deref(e.Conditions.Ready, true) && e.TargetRef != nil {
					ready = append(ready, e.TargetRef.Name)
				}
			}
		}
		if slices.Sort(ready); err != nil || !slices.Equal(ready, pods) {
			return fmt.Sprintf("it leads to %v (%v)", ready, err)
		}
		return ""
	})
}
