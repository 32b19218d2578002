//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
)

// A pause keeps no member out of the Services, and a crash afterward loses no write.
func TestDefragmentation_PausedThenCrashed(t *testing.T) {
	t.Parallel()
	world := newWorld(t)
	world.localOnly()
	c := world.create("demo", spec(3))
	c.ready()
	w := c.write()
	c.putAll(60)
	c.deleteFiller()
	c.putAll(20) // enough for a restart
	before, err := c.members.Pods(c.ctx)
	c.must(err)
	c.edit(defragmentsEarly)
	pod := c.firstRecreated(before)

	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) })
	c.eventually("waiting until "+pod.Name+" has clients again", settle, func(ctx context.Context) string {
		for _, svc := range []*corev1.Service{c.service("demo-client"), c.service(pod.Name)} {
			if err := c.Client.Get(ctx, client.ObjectKeyFromObject(svc), svc); err != nil || network.Steered(svc) {
				return fmt.Sprintf("Service %s selects %v (%v)", svc.Name, svc.Spec.Selector, err)
			}
		}
		return ""
	})
	if b := state.ParseBackoff(c.volumeOf(pod).Annotations, metadata.AnnotationDefragmentationRestart); b.Count != 1 {
		t.Errorf("its PVC records %+v, want one attempt", b)
	}

	c.crash(pod.Name)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = nil })
	c.ready()
	w.nothingLost()
}

// firstRecreated waits for a Pod that is none of the former ones.
func (c *cluster) firstRecreated(former []corev1.Pod) (found *corev1.Pod) {
	c.t.Helper()
	isNew := func(p corev1.Pod) bool {
		return !slices.ContainsFunc(former, func(old corev1.Pod) bool { return old.UID == p.UID })
	}
	c.eventually("waiting for a restart", 2*settle, func(ctx context.Context) string {
		pods, err := c.members.Pods(ctx)
		i := slices.IndexFunc(pods, isNew)
		if i < 0 {
			return fmt.Sprintf("none of %d Pods is new (%v)", len(pods), err)
		}
		found = &pods[i]
		return ""
	})
	return found
}
