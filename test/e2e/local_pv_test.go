//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/advice"
	"github.com/quorate/quorate/test/framework"
)

// onLocalPVs creates a cluster with one hand-made PersistentVolume for each member. Their class is named after the
// namespace.
func onLocalPVs(t *testing.T, replicas int32) *cluster {
	t.Helper()
	w := newWorld(t)
	w.localOnly()
	w.atLast("delete the class and its volumes", func(ctx context.Context) error {
		_, err := w.Run(ctx, w.Kubectl("delete", "storageclass,pv", "--wait=false", "-l", "test="+w.namespace)...)
		return err
	})
	w.applyText(fmt.Sprintf(`{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: %s, labels: {test: %[1]s}},
  provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer}`, w.namespace))
	for n := range replicas {
		w.addLocalPV(fmt.Sprint("worker-", n%3+1))
	}
	c := w.create("demo", spec(replicas, storageClass(w.namespace)))
	c.ready()
	return c
}

func (w *world) addLocalPV(node string) {
	w.t.Helper()
	dir, err := os.MkdirTemp(w.Dir(), "disk-")
	w.must(err)
	w.applyText(fmt.Sprintf(`{apiVersion: v1, kind: PersistentVolume, metadata: {name: %s, labels: {test: %s}}, spec: {
  storageClassName: %[2]s, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], local: {path: %s},
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%s]}]}]}}}}`,
		filepath.Base(dir), w.namespace, dir, node))
}

// emptyAsAdvised empties the directory that the action names, and runs its command.
func (c *cluster) emptyAsAdvised(action string) {
	c.t.Helper()
	dir := regexp.MustCompile(regexp.QuoteMeta(c.Dir()) + `/disk-\d+`).FindString(action)
	c.must(framework.WipeVolume(dir))
	c.runAdvised(action)
}

// reusePV follows the advice for a Released volume, and waits until that advice is gone.
func (c *cluster) reusePV() {
	c.t.Helper()
	action := c.advises(reasons.NoFreeVolume, "claimRef")
	c.emptyAsAdvised(action)
	c.await("waiting until the volume is used", func(obj *v1alpha1.EtcdCluster) string {
		for _, w := range obj.Status.Waits {
			if reasons.OfWait(w).Advice().String() == action {
				return "the status still says: " + action
			}
		}
		return ""
	})
}

func TestLocalPVs_RepairReusesOnlyEmptiedVolume(t *testing.T) {
	t.Parallel()
	c := onLocalPVs(t, 3)
	ids, writing, victim := c.ids(), c.write(), c.follower()
	pv := c.volumeOf(c.pod(victim)).Spec.VolumeName
	reuse, empty := advice.Follows(t, reasons.ReuseReleasedVolume), advice.Follows(t, reasons.EmptyVolume)
	c.lose(victim)
	c.runAdvised(c.advises(reasons.NoFreeVolume, "patch pv "+pv)) // without emptying it first
	action := c.advises(reasons.VolumeNotEmpty, metadata.FormatID(ids[victim]))
	empty.Asked(c.get())
	if s := c.pod(victim).Status.ContainerStatuses[0]; s.ContainerID != "" {
		c.broken("etcd was started on a removed member's data: %+v", s)
	}
	c.emptyAsAdvised(action)
	c.onlyReplaced(ids, victim)
	c.resolves(empty)

	// A member that loses only its files still has its PVC.
	ids, pod := c.ids(), c.pod(victim)
	pvc := c.volumeOf(pod)
	c.must(os.Rename(filepath.Join(c.Dir(), pv, "data"), filepath.Join(c.Dir(), pv, "lost")))
	c.must(framework.KillEtcd(pod))
	c.advises(reasons.NoFreeVolume, "their data): "+pvc.Name)
	c.must(c.Client.Delete(c.ctx, pvc))
	c.advises(reasons.NoFreeVolume, "patch pv "+pv)
	reuse.Asked(c.get())
	c.reusePV()
	c.onlyReplaced(ids, victim)
	c.resolves(reuse)
	writing.nothingLost()
}

func TestLocalPVs_RecoveryWaitsForSpareBesideSurvivor(t *testing.T) {
	t.Parallel()
	c := onLocalPVs(t, 3)
	kept, survivor := c.fill(), c.follower()
	c.holds(kept)
	missing, node := c.others(survivor), c.nodeOf(survivor)
	c.addLocalPV(c.nodeOf(missing[0])) // the copy cannot reach it
	c.lose(missing...)
	loss := c.lossOf(survivor, missing)
	if t.Log(loss.Plan[0]); !strings.Contains(loss.Plan[0], "waits") || !strings.Contains(loss.Plan[0], node) {
		t.Errorf("the plan does not ask for a spare volume on %s", node)
	}
	c.consent(loss.ID, missing...)
	c.advises(reasons.NoFreeVolume, "on node "+node)
	add := advice.Follows(t, reasons.NoFreeVolume.Action)
	add.Asked(c.get())
	c.nothingHappens(5 * time.Second)

	c.addLocalPV(node)
	c.reusePV()
	c.ready()
	c.resolves(add)
	c.holds(kept)
}

func TestLocalPVs_RestoreStopsNothingWithoutSpare(t *testing.T) {
	t.Parallel()
	c := onLocalPVs(t, 3)
	c.archive("demo", c.archiveVolume(), nil)
	kept := c.fill()
	c.archived("demo")
	out := c.runPlugin("restore", "demo", "--archive=demo", "--in-place", "--no-check", "--leased-keys=Drop", "--yes", "--no-wait")
	if t.Log(out); !strings.Contains(out, "needs 3 spare PersistentVolumes") {
		t.Error("the preview does not ask for spare volumes")
	}
	c.advises(reasons.NoFreeVolume, "Add an empty")
	c.nothingHappens(5 * time.Second)
	c.holds(kept)

	c.addLocalPV(c.kubectl("get", "pods", "-l", "app.kubernetes.io/component=archiver", "-o=jsonpath={.items[0].spec.nodeName}"))
	free := advice.Follows(t, reasons.FreeKeptVolume)
	for range 2 {
		action := c.advises(reasons.NoFreeVolume, "kept in PVC")
		free.Asked(c.get())
		c.kubectl("delete", "pvc", regexp.MustCompile(`demo-\d-\w+`).FindString(action))
		c.reusePV()
	}
	c.ready()
	c.resolves(free)
	c.holds(kept)
}
