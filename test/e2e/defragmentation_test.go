//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/framework"
)

// This depends on the kubelet, which must report the old Pod's exit code, and resolve the annotation at each start.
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
	c.edit(defragmentsEarly)
	pod := c.startedWithoutCheck()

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

	log := c.members.Log(c.ctx, "initial corruption checking passed")
	t.Cleanup(log.Stop)
	c.must(framework.KillEtcd(pod))
	c.eventually("waiting until etcd checks its data after the crash", settle, func(context.Context) string {
		if !slices.ContainsFunc(log.Lines(), func(line string) bool { return strings.HasPrefix(line, pod.Name) }) {
			return fmt.Sprint("the checks so far are ", log.Lines())
		}
		return ""
	})
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = nil })
	c.ready()
	w.nothingLost()
}

// startedWithoutCheck waits for a Pod that skips etcd's initial corruption check.
func (c *cluster) startedWithoutCheck() (found *corev1.Pod) {
	c.t.Helper()
	c.eventually("waiting for a restart that skips the check", 2*settle, func(ctx context.Context) string {
		pods, err := c.members.Pods(ctx)
		i := slices.IndexFunc(pods, func(p corev1.Pod) bool { return p.Annotations[metadata.AnnotationInitialCheck] != "" })
		if i < 0 {
			return fmt.Sprintf("none of %d Pods does (%v)", len(pods), err)
		}
		found = &pods[i]
		return ""
	})
	return found
}
