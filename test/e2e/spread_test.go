//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

// awaitMoveApart waits for the operator's move, which begins five minutes after a node is free, and logs each status.
// No action may be required meanwhile.
func (c *cluster) awaitMoveApart() {
	c.t.Helper()
	c.reports("has room, so the operator will move")
	last := ""
	c.eventually("waiting until the members run apart", 5*time.Minute+settle, func(context.Context) string {
		obj := c.get()
		if now := framework.ShortStatus(obj); now != last {
			c.t.Logf("%s %s", time.Now().Format(time.TimeOnly), now)
			last = now
		}
		if meta.IsStatusConditionTrue(obj.Status.Conditions, v1alpha1.ConditionActionRequired) {
			c.t.Fatalf("action is required, although the operator can move a member: %s", last)
		}
		if obj.Status.Quorum.MajorityNode != nil || framework.Ready(obj) != "" {
			return last
		}
		return ""
	})
	c.ready()
	c.eventually("waiting until the spread constraint counts one member on each node", settle, c.notKeptApart)
	if left := c.placeholders(); len(left) > 0 {
		c.t.Errorf("Pod %s is left", left[0].Name)
	}
}

func (c *cluster) notKeptApart(ctx context.Context) string {
	pods, err := c.members.Pods(ctx)
	counted := map[string]bool{}
	for _, pod := range pods {
		if pod.Labels[metadata.LabelApart] != "" && len(pod.Spec.TopologySpreadConstraints) == 1 {
			counted[pod.Spec.NodeName] = true
		}
	}
	if err != nil || len(pods) != 3 || len(counted) != 3 {
		return fmt.Sprintf("%d members are counted on %v (%v)", len(pods), counted, err)
	}
	return ""
}

// A reboot outlasts repair.after, so the member is replaced next to another one. All settings are the defaults, so the
// test takes a quarter of an hour. It stops a node, and does not run in parallel.
func TestPlacement_LongRebootLeavesNoMajorityOnOneNode(t *testing.T) {
	const reboot = 8 * time.Minute
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", v1alpha1.EtcdClusterSpec{Replicas: new(int32(3))})
	formed := c.ready()
	c.eventually("waiting until the spread constraint counts one member on each node", settle, c.notKeptApart)
	ids, writing, victim := c.ids(), c.write(), c.follower()
	node := c.nodeOf(victim)
	logPlacement := func(what string) { t.Logf("%s %s: %v", time.Now().Format(time.TimeOnly), what, c.membersByNode()) }
	w.awayFromOperator(node)
	logPlacement(node + " stops")

	boot, booted := w.fail(node), time.After(reboot)
	c.onlyReplaced(ids, victim)
	logPlacement(victim + " is replaced")
	c.reports("Add nodes, or uncordon them")
	<-booted
	boot()
	w.nodeReady(node)
	logPlacement(node + " is back")

	c.awaitMoveApart()
	logPlacement("the members run apart")
	c.sameCluster(formed)
	c.onlyVolumesOfMembers()
	writing.nothingLost()
	writing.gapAtMost(tolerable + stuck)
}

// Velero restores Pods with their labels. Members that ran on three nodes all have the one that the constraint counts.
func TestPlacement_RestoredPodsStartOnOneNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	node := w.kubectl("get", "nodes", "--output=jsonpath={.items[0].metadata.name}")
	c := w.create("demo", spec(3, template(func(t *v1alpha1.PodTemplate) {
		t.Spec = &v1alpha1.PodSpec{NodeSelector: map[string]string{corev1.LabelHostname: node}}
	})))
	c.ready()
	kept := c.fill()
	c.unseen(func() {
		c.kubectl("label", "pods", "--overwrite", "-l", metadata.LabelCluster+"=demo", metadata.LabelApart+"="+metadata.True)
		c.rebind(true, c.others("")...)
	})
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonVolumeRebound)
	c.condition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorate)
	c.eventually("waiting until all Pods are ready", settle, c.notReady)
	c.holds(kept)
}
