//go:build e2e

package e2e

import (
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestJourney_DrainTransfersLeadershipFirst(t *testing.T) {
	c := newWorld(t).create("demo", spec(3, spread))
	c.ready()
	ids := c.ids()
	writing := c.write()
	victim := c.leader()
	pod := c.pod(victim)
	node := pod.Spec.NodeName

	c.cordon(node)
	c.await("waiting until another member leads", func(obj *v1alpha1.EtcdCluster) string {
		if leader := ptr.Deref(obj.Status.Leader, ""); leader == victim || leader == "" {
			return "the leader is " + leader
		}
		return ""
	})
	if now := c.pod(victim); now.UID != pod.UID || now.DeletionTimestamp != nil {
		c.broken("the Pod of %s was stopped for a cordon", victim)
	}
	c.must(c.drain(c.ctx, node, settle))
	writing.continues()
	for _, m := range c.get().Status.Members {
		if m.Name != victim {
			other := c.pod(m.Name)
			if err := c.drain(c.ctx, other.Spec.NodeName, 8*time.Second); err == nil {
				c.broken("the drain of %s, where %s runs, succeeded while %s was down", other.Spec.NodeName, m.Name, victim)
			}
			c.open(other.Spec.NodeName)
			break
		}
	}
	writing.continues()
	c.open(node)
	c.ready()
	c.sameMembers(ids)
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}
