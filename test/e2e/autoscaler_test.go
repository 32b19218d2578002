//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

// bootTime is how long a Pod must be unschedulable before the spare worker is started for it.
const bootTime = 10 * time.Second

// retire removes a worker, as an autoscaler does, and returns the function that starts it as a new node.
func (w *world) retire(node string) (start func()) {
	w.t.Helper()
	w.awayFromOperator(node)
	start = w.fail(node)
	w.kubectl("delete", "node", node)
	return start
}

// placeholders returns the Pods that ask for nodes.
func (c *cluster) placeholders() []corev1.Pod {
	c.t.Helper()
	var pods corev1.PodList
	c.must(json.Unmarshal([]byte(c.kubectl("get", "pods", "-l", metadata.LabelPlaceholder+"=demo", "-o=json")), &pods))
	return pods.Items
}

// awaitPlaceholder waits for what makes an autoscaler add a node. No action may be required meanwhile.
func (c *cluster) awaitPlaceholder() {
	c.t.Helper()
	c.eventually("waiting for a pending placeholder", settle, func(context.Context) string {
		obj := c.get()
		if slices.ContainsFunc(obj.Status.Waits, reasons.Due) {
			c.t.Fatalf("action is required, although an autoscaler would help: %s", framework.ShortStatus(obj))
		}
		reported := func(w v1alpha1.Wait) bool { return strings.Contains(w.Message, "asks for a node, but") }
		if !slices.ContainsFunc(obj.Status.Waits, reported) || !slices.ContainsFunc(c.placeholders(), isLongUnschedulable) {
			return framework.ShortStatus(obj)
		}
		c.t.Log(framework.ShortStatus(obj))
		return ""
	})
}

func isLongUnschedulable(pod corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Reason == corev1.PodReasonUnschedulable && time.Since(c.LastTransitionTime.Time) >= bootTime
	})
}

// membersByNode returns the names of the members on each node.
func (c *cluster) membersByNode() map[string][]string {
	c.t.Helper()
	on := map[string][]string{}
	for name := range c.ids() {
		on[c.nodeOf(name)] = append(on[c.nodeOf(name)], name)
	}
	return on
}

// Three members share two workers. The third worker starts only for a pending Pod, as with an autoscaler.
func TestAutoscaler_SpareStartsForPendingPod(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	w.must(w.InstallDisks(w.ctx))
	startSpare := w.retire(w.kubectl("get", "nodes", "-o=jsonpath={.items[-1:].metadata.name}"))
	c := w.create("demo", spec(3, storageClass(framework.AttachableClass), repairAfter(30*time.Second),
		func(s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{TopologySpreadConstraints: []corev1.TopologySpreadConstraint{
				{TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule},
			}}}
		}))
	c.ready()
	ids, writing := c.ids(), c.write()

	var hung, victim string
	for node, members := range c.membersByNode() {
		if len(members) == 1 {
			hung, victim = node, members[0]
		}
	}
	c.awayFromOperator(hung)
	startHung := c.fail(hung)
	c.awaitPlaceholder()
	c.advises(reasons.Of(v1alpha1.ReasonMemberLost), "asks for a node")
	c.sameMembers(ids) // repair.after is over, but there is no room
	startSpare()
	c.onlyReplaced(ids, victim)

	c.kubectl("delete", "node", hung)
	ids = c.ids()
	c.reports(reasons.RequireSeparateNodes.String()[:40])
	c.edit(spread)
	c.awaitPlaceholder()
	if q := c.get().Status.Quorum; *q.Healthy != 3 {
		t.Errorf("%d members are healthy, want none stopped before the node has come", *q.Healthy)
	}
	startHung()
	c.ready()
	if on := c.membersByNode(); len(on) != 3 {
		t.Errorf("the members run on %v, want three nodes", on)
	}
	if left := c.placeholders(); len(left) > 0 {
		t.Errorf("Pod %s is left", left[0].Name)
	}
	c.sameMembers(ids)
	writing.nothingLost()
}

func TestAutoscaler_VolumeOfDeletedNodeIsAwaited(t *testing.T) {
	c := onAttachable(t, 3)
	ids, victim := c.ids(), c.pod(c.follower())
	start := c.retire(victim.Spec.NodeName)
	c.reports("still attached to its previous node")

	start() // its kubelet confirms the unmount, which saves the rest of Kubernetes' 6 minutes
	c.movesAway(victim)
	c.ready()
	c.sameMembers(ids)
}
