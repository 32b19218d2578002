//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

// First a quota refuses a fourth Pod. Then the quota allows it, and it stays pending for lack of a volume.
func TestScale_DownWithoutRoom(t *testing.T) {
	t.Parallel()
	c := onLocalPVs(t, 5)
	kept, survivors := c.fill(), c.ids()
	quota := c.limitPods(3)
	for _, name := range []string{"demo-0", "demo-1"} {
		c.must(c.Client.Delete(c.ctx, c.pod(name)))
		delete(survivors, name)
	}
	c.condition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonActionFailed)
	c.scale(3)
	c.readyWithoutLowNames("ResourceQuota")
	c.sameMembers(survivors)

	c.must(c.Client.Delete(c.ctx, quota))
	c.readyWithoutLowNames("no free PersistentVolume")
	learner, voter := c.pod("demo-0"), c.pod("demo-2")
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.RestartedAt = new("now") })
	c.eventually("waiting for a new Pod "+voter.Name, settle, func(ctx context.Context) string {
		var pod corev1.Pod
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(voter), &pod); err != nil || pod.UID == voter.UID {
			return fmt.Sprintf("there is none yet (%v)", err)
		}
		return ""
	})
	if pod := new(corev1.Pod); c.Client.Get(c.ctx, client.ObjectKeyFromObject(learner), pod) == nil && pod.UID == learner.UID {
		c.broken("the learner was still pending when %s restarted", voter.Name)
	}
	c.readyWithoutLowNames("no free PersistentVolume")

	c.addLocalPV("worker-1")
	c.addLocalPV("worker-2")
	c.eventually("waiting until the low names are back", 2*settle, func(context.Context) string {
		if obj := c.get(); len(obj.Status.Endpoints) != 3 || !strings.Contains(obj.Status.Endpoints[2], "demo-2") {
			return framework.ShortStatus(obj)
		}
		return ""
	})
	c.ready()
	if names := slices.Sorted(maps.Keys(c.ids())); !slices.Equal(names, []string{"demo-0", "demo-1", "demo-2"}) {
		t.Errorf("the members are %v", names)
	}
	c.onlyVolumesOfMembers()
	c.holds(kept)
}

// readyWithoutLowNames waits until the cluster is Ready, asks for no action, and names the endpoints and the cause.
func (c *cluster) readyWithoutLowNames(cause string) {
	c.t.Helper()
	obj := c.await("waiting until the cluster is Ready without its low names", func(obj *v1alpha1.EtcdCluster) string {
		if !slices.ContainsFunc(obj.Status.Waits, func(w v1alpha1.Wait) bool {
			return w.Reason == "EndpointsMissing" && ptr.Deref(w.Subject, "") == "demo-0, demo-1" && strings.Contains(w.Message, cause)
		}) {
			return "no notice about " + cause + ": " + framework.ShortStatus(obj)
		}
		return framework.Ready(obj) + framework.HasCondition(obj, v1alpha1.ConditionActionRequired, metav1.ConditionFalse, v1alpha1.ReasonNone)
	})
	c.t.Logf("Ready with %s voters: %s", obj.Status.Quorum.Summary, obj.Status.Waits[0].Message)
}

// limitPods puts a ResourceQuota in force.
func (w *world) limitPods(pods int64) *corev1.ResourceQuota {
	w.t.Helper()
	quota := &corev1.ResourceQuota{
		Namespace: w.namespace, Name: "room",
		Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{corev1.ResourcePods: *resource.NewQuantity(pods, resource.DecimalSI)}},
	}
	w.must(w.Client.Create(w.ctx, quota))
	w.eventually("waiting until the quota is in force", settle, func(ctx context.Context) string {
		if err := w.Client.Get(ctx, client.ObjectKeyFromObject(quota), quota); err != nil || len(quota.Status.Hard) == 0 {
			return fmt.Sprintf("it has no status yet (%v)", err)
		}
		return ""
	})
	return quota
}
