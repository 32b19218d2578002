//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

// A kubelet shows a deleted Pod that never had its image as ContainerCreating, and then as Failed. The first correction
// is wrong too, so the second one meets Pods that are not the first on their volumes.
func TestBootstrap_CorrectedMinorApplies(t *testing.T) {
	t.Parallel()
	for name, storage := range map[string]v1alpha1.StorageSpec{
		"volumes": spec(3).Storage, "ephemeral": {Ephemeral: &v1alpha1.EphemeralStorage{}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newWorld(t).create("demo", spec(3, version("3.7.50"), func(s *v1alpha1.EtcdClusterSpec) {
				s.Storage, s.Image = storage, &v1alpha1.ImageSpec{PullPolicy: new(corev1.PullNever)}
			}))
			c.allLackImage("3.7.50")
			c.edit(version("3.7.51"))
			c.allLackImage("3.7.51")
			c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Version, s.Image = new(releases.Etcd36), nil })
			if got := ptr.Deref(c.ready().Status.Version, ""); got != releases.Etcd36 {
				t.Errorf("the cluster runs etcd %s, want %s", got, releases.Etcd36)
			}
			c.holds(c.fill())
		})
	}
}

// allLackImage waits until the kubelets report that all three members lack the image of this version.
func (c *cluster) allLackImage(version string) {
	c.t.Helper()
	c.eventually("waiting until no member has etcd "+version, settle, func(ctx context.Context) string {
		for slot := range 3 {
			var pod corev1.Pod
			if err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: fmt.Sprint("demo-", slot)}, &pod); err != nil {
				return err.Error()
			}
			s := pod.Status.ContainerStatuses
			if !strings.HasSuffix(pod.Spec.Containers[0].Image, version) || len(s) == 0 || s[0].State.Waiting == nil ||
				s[0].State.Waiting.Reason != "ErrImageNeverPull" {
				return fmt.Sprintf("%s has the image %s, and the status %v", pod.Name, pod.Spec.Containers[0].Image, s)
			}
		}
		return ""
	})
}
