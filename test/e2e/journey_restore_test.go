//go:build e2e

package e2e

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

// The test deletes all keys, and restores the cluster from its archive to the time before that.
func TestJourney_RestoreInPlaceToPointInTime(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(3))
	c.ready()
	w.archive("demo", w.archiveVolume(), nil)
	kept := c.fill()
	time.Sleep(2 * time.Second) // the time is given in whole seconds
	before := time.Now().UTC().Format(time.RFC3339)
	time.Sleep(2 * time.Second)
	c.etcdctl("demo-0", "del", "", "--prefix")
	w.archived("demo")
	restore := &v1alpha1.RestoreSpec{
		From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, To: &v1alpha1.RestoreTarget{Time: &before},
	}
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Restore = restore })
	c.await("waiting until the restore is refused for lack of consent", func(obj *v1alpha1.EtcdCluster) string {
		return framework.HasCondition(obj, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRestoreRefused)
	})
	stayedAttached := w.watchHandover()
	c.replaceBy(restore)
	stayedAttached()
	c.holds(kept)
}
