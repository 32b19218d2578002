//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

func (w *world) nodeNames() []string {
	return strings.Fields(w.kubectl("get", "nodes", "--output=jsonpath={.items[*].metadata.name}"))
}

// offerRoomForOnePod gives each node one unit of a resource that no other test uses, and returns what requests it.
func (w *world) offerRoomForOnePod() corev1.ResourceRequirements {
	w.t.Helper()
	patch := func(ctx context.Context, node, operation string) error {
		_, err := w.Run(ctx, w.Kubectl("patch", "node", node, "--subresource=status", "--type=json", "--patch",
			fmt.Sprintf(`[{"op": %q, "path": "/status/capacity/example.com~1%s", "value": "1"}]`, operation, w.namespace))...)
		return err
	}
	for _, node := range w.nodeNames() {
		w.must(patch(w.ctx, node, "add"))
		w.atLast("remove the resource of "+node, func(ctx context.Context) error { return patch(ctx, node, "remove") })
	}
	one := corev1.ResourceList{corev1.ResourceName("example.com/" + w.namespace): resource.MustParse("1")}
	return corev1.ResourceRequirements{Requests: one, Limits: one}
}

// The real scheduler would give the member's room to the waiting Pod, and the member's volume is local.
func TestUnaskedRestart_WaitingPodGetsNoMembersRoom(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	room := w.offerRoomForOnePod()
	c := w.create("demo", spec(3, template(func(t *v1alpha1.PodTemplate) { t.Spec = &v1alpha1.PodSpec{Resources: &room} })))
	c.ready()
	writing := c.write()
	like := c.pod("demo-0").Spec
	batch := &corev1.Pod{Namespace: w.namespace, Name: "batch", Spec: corev1.PodSpec{
		SecurityContext: like.SecurityContext,
		Containers: []corev1.Container{
			{Name: "batch", Image: "quorate.local/pause:1", Resources: room, SecurityContext: like.Containers[0].SecurityContext},
		},
	}}
	w.must(w.Client.Create(w.ctx, batch))

	hung := c.freeze(c.follower())
	c.reports("the kubelet will restart " + hung.Name + " in its Pod, because a waiting Pod would take its room")
	c.restarted(hung)
	c.ready()

	w.must(w.Client.Delete(w.ctx, batch))
	c.replaced(c.freeze(c.leader()))
	writing.nothingLost()
}

func TestUnaskedRestart_DefragmentationWaitsForTheQuota(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(3))
	c.ready()
	c.putAll(45)
	c.deleteFiller()
	c.putAll(18) // enough for a restart
	before, quota := c.processes(), w.limitPods(2)
	c.edit(defragmentsEarly)
	c.reports("will be defragmented once it can be restarted: a ResourceQuota would refuse its next Pod")
	c.ready()
	c.sameProcesses(before)

	w.must(w.Edit(w.ctx, quota, func() { quota.Spec.Hard[corev1.ResourcePods] = resource.MustParse("3") }))
	c.eventually("waiting until an exact quota allows a restart", 2*time.Minute+settle, func(ctx context.Context) string {
		pods, err := c.members.Pods(ctx)
		isNew := func(p corev1.Pod) bool { return p.CreationTimestamp.After(quota.CreationTimestamp.Time) }
		if !slices.ContainsFunc(pods, isNew) {
			return fmt.Sprintf("no Pod is new (%v)", err)
		}
		return ""
	})
}

// Karpenter evicts without a cordon, and leaves a node alone while the PodDisruptionBudget protects one of its Pods. This
// test cordons nodes, so it does not run in parallel.
func TestPlacement_NoEvictionWhileThePlaceholderHasANode(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	nodes := w.nodeNames()
	for _, node := range nodes[1:] {
		w.cordon(node)
	}
	c := w.create("demo", spec(3))
	c.ready()
	evictionIs := func(allowed bool) func(context.Context) string {
		return func(ctx context.Context) string {
			err := c.Client.SubResource("eviction").Create(ctx, c.pod("demo-0"),
				&policyv1.Eviction{DeleteOptions: &metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}}})
			if (allowed && err == nil) || (!allowed && apierrors.HasStatusCause(err, policyv1.DisruptionBudgetCause)) {
				return ""
			}
			return fmt.Sprintf("the answer is %v, with %d placeholders", err, len(c.placeholders()))
		}
	}
	c.eventually("waiting until an eviction is allowed", settle, evictionIs(true))

	w.open(nodes[1])
	c.eventually("waiting until the budget protects all voters", settle, evictionIs(false))
	c.staysSo("while the placeholder has a node", 30*time.Second, evictionIs(false))

	w.cordon(nodes[0])
	c.eventually("waiting until a drain can evict a member", 15*time.Second, evictionIs(true))
}
