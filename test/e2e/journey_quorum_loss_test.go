//go:build e2e

package e2e

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestJourney_QuorumLossRecoveredOnlyWithConsent(t *testing.T) {
	t.Parallel()
	// The Pod that examines a survivor's volume must run on that node, despite the members' anti-affinity.
	c := newWorld(t).create("demo", spec(3, spread))
	before := c.ready()
	kept := c.fill()
	c.holds(kept)
	survivor := c.follower()
	missing := c.others(survivor)
	former := c.volumeOf(c.pod(survivor))
	c.lose(missing...)
	loss := c.lossOf(survivor, missing)
	c.condition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonQuorumLost)
	c.event(v1alpha1.ReasonQuorumLost)

	c.nothingHappens(15 * time.Second)
	c.consent("0123456789abcdef", missing...)
	c.reports("but this loss is")
	c.nothingHappens(3 * time.Second)
	c.consent(loss.ID)
	c.reports("list in spec.recovery.confirmMissing")
	c.nothingHappens(3 * time.Second)

	c.consent(loss.ID, missing...)
	after := c.ready()
	if got := ptr.Deref(after.Status.ClusterID, ""); got == ptr.Deref(before.Status.ClusterID, "") {
		t.Errorf("the cluster ID is still %s, want a new one", got)
	}
	if after.Status.QuorumLoss != nil {
		t.Errorf("status.quorumLoss is still %+v, want none", after.Status.QuorumLoss)
	}
	c.holds(kept)
	c.isKeptAside(former)
	c.holds(c.fill())
	c.isTidied()
}
