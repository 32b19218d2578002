//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

func TestRepair_DamagedDatabaseReplacedAndVolumeKept(t *testing.T) {
	t.Parallel()
	world := newWorld(t)
	world.localOnly()
	c := world.create("demo", spec(3, repairAfter(5*time.Second)))
	c.ready()
	ids := c.ids()
	w := c.write()
	victim := c.pod(c.follower())
	volume := c.volumeOf(victim)
	c.damageDatabase(victim) // the next write makes it panic
	c.onlyReplaced(ids, victim.Name)
	c.keptAsEvidence(volume, v1alpha1.ConditionProgressing)
	w.nothingLost()
	w.gapAtMost(tolerable)
}

// damageDatabase overwrites the member's database with zeros while etcd runs.
func (c *cluster) damageDatabase(pod *corev1.Pod) {
	c.t.Helper()
	c.must(framework.DamageDatabase(c.pathOf(pod)))
}

// keptAsEvidence waits until the condition names the kept volume, and checks that it is retired and marked.
func (c *cluster) keptAsEvidence(volume *corev1.PersistentVolumeClaim, condition string) {
	c.t.Helper()
	c.await("waiting until the status names the volume that is kept", func(obj *v1alpha1.EtcdCluster) string {
		return framework.Mentions(obj, condition, "PVC "+volume.Name)
	})
	c.staysSo("the volume must be kept", 3*time.Second, func(ctx context.Context) string {
		pvcs, err := c.pvcs(ctx)
		if err != nil {
			return err.Error()
		}
		kept := pvcs[volume.Name]
		if kept.UID != volume.UID || kept.DeletionTimestamp != nil || kept.Annotations[metadata.AnnotationEvidence] != "true" {
			return fmt.Sprintf("%s is not kept as evidence: %v", volume.Name, kept.ObjectMeta)
		}
		for _, m := range c.get().Status.Members {
			if ptr.Deref(m.Volume, "") == volume.Name {
				return m.Name + " runs on " + volume.Name
			}
		}
		return ""
	})
}
