//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// volumeOf returns the PVC that a Pod mounts.
func (c *cluster) volumeOf(pod *corev1.Pod) *corev1.PersistentVolumeClaim {
	c.t.Helper()
	pvc, err := c.ClaimOf(c.ctx, pod)
	c.must(err)
	return pvc
}

// restarted waits until the container of the Pod was started again.
func (c *cluster) restarted(before *corev1.Pod) {
	c.t.Helper()
	c.eventually("waiting until "+before.Name+" restarts", settle, func(ctx context.Context) string {
		pod := &corev1.Pod{}
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(before), pod); err != nil {
			return err.Error()
		}
		if pod.UID != before.UID {
			return "the Pod was replaced, want only its container restarted"
		}
		was, is := before.Status.ContainerStatuses[0], pod.Status.ContainerStatuses[0]
		if is.RestartCount <= was.RestartCount || is.ContainerID == was.ContainerID {
			return fmt.Sprintf("its container was restarted %d times, before %d", is.RestartCount, was.RestartCount)
		}
		return ""
	})
}

func TestPodLoss_EphemeralMemberReplaced(t *testing.T) {
	t.Parallel()
	for _, medium := range []v1alpha1.EphemeralMedium{v1alpha1.EphemeralDisk, v1alpha1.EphemeralMemory} {
		t.Run(string(medium), func(t *testing.T) {
			t.Parallel()
			c := newWorld(t).create("cache", v1alpha1.EtcdClusterSpec{
				Replicas: new(int32(3)),
				Storage:  v1alpha1.StorageSpec{Ephemeral: &v1alpha1.EphemeralStorage{Medium: &medium}},
			})
			c.ready()
			ids := c.ids()
			w := c.write()
			member := c.leader()
			old := c.pod(member)
			c.deletePod(member, 0)
			pod := c.replaced(old)
			w.continues()
			now := c.ids()
			for name, id := range ids {
				if name == member && now[name] == id {
					c.broken("%s is member %x as before, want a new ID: its data was lost", name, id)
				}
				if name != member && now[name] != id {
					c.broken("%s is member %x, want %x as before", name, now[name], id)
				}
			}
			if pod.Annotations[metadata.AnnotationInitialClusterState] != "existing" {
				c.broken("%s is not sealed", pod.Name)
			}
			w.nothingLost()
			w.gapAtMost(tolerable)
		})
	}
}
