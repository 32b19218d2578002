//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

func TestRestore_ManifestAppliesAfterRollback(t *testing.T) {
	t.Parallel()
	for _, serverSide := range []bool{false, true} {
		t.Run(fmt.Sprint("server-side ", serverSide), func(t *testing.T) {
			t.Parallel()
			w, file := newWorld(t), filepath.Join(t.TempDir(), "etcd.yaml")
			c := &cluster{world: w, key: types.NamespacedName{Namespace: w.namespace, Name: "demo"}}
			c.members = w.Members(c.key)
			t.Cleanup(c.members.Close)
			apply := func(storage string) {
				w.must(os.WriteFile(file, []byte(`{apiVersion: quorate.dev/v1alpha1, kind: EtcdCluster, metadata: {name: demo},
  spec: {replicas: 1, version: `+releases.Etcd36+`, storage: {size: 1Gi, `+storage+`}, restore: {from: {archiveName: demo}, ifEmpty: Start}}}`), 0o600))
				w.kubectl("apply", fmt.Sprint("--server-side=", serverSide), "--filename="+file)
			}
			w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdArchive{
				Namespace: w.namespace, Name: "demo",
				Spec: v1alpha1.EtcdArchiveSpec{
					ClusterName: "demo", Destination: w.archiveVolume(), Interval: &metav1.Duration{Duration: time.Second},
				},
			}))
			apply("storageClassName: typo")
			c.waitSays("StorageClass typo does not exist")
			apply("") // the PVC of the restore was never bound, so this is enough
			c.ready()
			c.rollsBackUnder(func() { apply("") }, serverSide)
		})
	}
}

// rollsBackUnder restores in place with the plugin, and checks that applying the manifest causes no second restore.
func (c *cluster) rollsBackUnder(apply func(), noWait bool) {
	c.t.Helper()
	c.archiveIs(c.key.Name, v1alpha1.ConditionArchiving)
	name, before, kept := c.key.Name, c.get(), c.fill()
	c.archived(name)
	owner := shell{c.world, c.Kubeconfig()}
	said := owner.run(fmt.Sprintf("kubectl quorate restore %s --archive %[1]s --in-place --leased-keys drop --yes -n %s --no-wait=%t",
		name, c.namespace, noWait))
	apply()
	restored := c.ready()
	if *restored.Status.ClusterID == *before.Status.ClusterID {
		c.t.Fatal("the manifest has canceled the restore")
	}
	later := c.fill()
	if apply(); noWait {
		_, command, _ := strings.Cut(said, "or to cancel it, run: kubectl ")
		c.kubectl(strings.Fields(strings.ReplaceAll(command, "'", ""))...)
		apply()
	}
	c.remain(c.ids(), 10*time.Second)
	if diff := cmp.Diff(before.Spec.Restore, c.ready().Spec.Restore); diff != "" {
		c.t.Errorf("spec.restore (-manifest +now):\n%s", diff)
	}
	c.sameCluster(restored)
	c.holds(kept)
	c.holds(later)
}
