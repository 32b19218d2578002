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
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/framework"
)

// onAttachable creates a cluster whose volumes move between nodes, like cloud disks. These tests cordon or stop nodes,
// so they do not run in parallel.
func onAttachable(t *testing.T, replicas int32, changes ...func(*v1alpha1.EtcdClusterSpec)) *cluster {
	t.Helper()
	w := newWorld(t)
	w.localOnly()
	w.must(w.InstallDisks(w.ctx))
	c := w.create("demo", spec(replicas, append(changes, storageClass(framework.AttachableClass))...))
	c.ready()
	return c
}

// attachedTo waits until Kubernetes has attached the PersistentVolume to exactly these nodes.
func (w *world) attachedTo(pv string, want ...string) {
	w.t.Helper()
	w.eventually("waiting for the attachments of "+pv, settle, func(ctx context.Context) string {
		var list storagev1.VolumeAttachmentList
		err := w.Client.List(ctx, &list)
		var nodes []string
		for _, a := range list.Items {
			if ptr.Deref(a.Spec.Source.PersistentVolumeName, "") == pv && a.Status.Attached {
				nodes = append(nodes, a.Spec.NodeName)
			}
		}
		if err != nil || !slices.Equal(nodes, want) {
			return fmt.Sprintf("it is attached to %v (%v), want %v", nodes, err, want)
		}
		return ""
	})
}

// movesAway waits until the member runs on another node with the same volume.
func (c *cluster) movesAway(old *corev1.Pod) {
	c.t.Helper()
	began := time.Now()
	node := c.replaced(old).Spec.NodeName
	if node == old.Spec.NodeName {
		c.t.Fatalf("%s still runs on %s", old.Name, node)
	}
	c.attachedTo(c.volumeOf(old).Spec.VolumeName, node)
	c.t.Logf("%s moved to %s in %s", old.Name, node, time.Since(began).Round(time.Second))
}

// advises waits until status.waits has the cause with these words, and returns its action.
func (c *cluster) advises(cause *reasons.Cause, words string) (action string) {
	c.t.Helper()
	c.await("waiting for "+cause.Reason+" with "+words, func(obj *v1alpha1.EtcdCluster) string {
		for _, w := range obj.Status.Waits {
			if p := reasons.OfWait(w); w.Reason == cause.Reason && strings.Contains(p.Text(), words) {
				c.t.Logf("%s: %s", w.Reason, p.Text())
				action = p.Advice().String()
				return ""
			}
		}
		return framework.ShortStatus(obj)
	})
	return action
}

// runAdvised runs the kubectl command at the end of an action.
func (c *cluster) runAdvised(action string) {
	c.t.Helper()
	_, command, _ := strings.Cut(action, "run kubectl ")
	c.kubectl(strings.Fields(strings.ReplaceAll(strings.TrimSuffix(command, "."), "'", ""))...)
}

func TestAttachable_DrainLeavesNoMajorityOnOneNode(t *testing.T) {
	c := onAttachable(t, 3)
	ids, writing, evicted := c.ids(), c.write(), c.pod(c.leader())
	c.cordon(evicted.Spec.NodeName)
	c.must(c.drain(c.ctx, evicted.Spec.NodeName, settle))
	c.movesAway(evicted)
	c.reports("would break quorum")

	c.open(evicted.Spec.NodeName)
	c.awaitMoveApart()
	c.sameMembers(ids)
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

func TestAttachable_DeadNodeKeepsVolumeUntilOutOfService(t *testing.T) {
	c := onAttachable(t, 3, evictedSoon)
	ids, writing, victim := c.ids(), c.write(), c.pod(c.follower())
	node := victim.Spec.NodeName
	c.awayFromOperator(node)
	bringBack := c.fail(node)
	c.givenUp(node)
	c.remain(ids, 10*time.Second)
	c.attachedTo(c.volumeOf(victim).Spec.VolumeName, node)

	backInService := c.outOfService(node)
	c.movesAway(victim)
	bringBack()
	backInService()
	c.reports("Node " + node + " has room, so the operator will move")
	c.sameMembers(ids)
	writing.nothingLost()
}

func TestAttachable_DeadNodeIsRepairedWithoutDetach(t *testing.T) {
	c := onAttachable(t, 3, evictedSoon, repairAfter(10*time.Second))
	ids, writing, victim := c.ids(), c.write(), c.pod(c.follower())
	node, pv := victim.Spec.NodeName, c.volumeOf(victim).Spec.VolumeName
	c.awayFromOperator(node)
	bringBack := c.fail(node)
	c.onlyReplaced(ids, victim.Name)
	c.attachedTo(pv, node)

	bringBack()
	c.attachedTo(pv)
	c.onlyVolumesOfMembers()
	writing.nothingLost()
}

func TestAttachable_BackupVolumeFollowsArchiver(t *testing.T) {
	c := onAttachable(t, 1)
	c.applyText(`{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: archive}, spec: {storageClassName: ` +
		framework.AttachableClass + `, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}`)
	c.archive("demo", v1alpha1.ArchiveDestination{Volume: &v1alpha1.VolumeDestination{ClaimName: "archive"}}, nil)
	before := c.fill()
	const archiver = "app.kubernetes.io/component=archiver"
	node := c.kubectl("get", "pods", "-l", archiver, "-o=jsonpath={.items[0].spec.nodeName}")
	c.cordon(node)
	c.kubectl("delete", "pods", "-l", archiver)
	c.kubectl("wait", "pods", "-l", archiver, "--for=condition=Ready", "--timeout=4m")
	c.open(node)
	c.ready()
	after := c.fill()
	c.archived("demo")

	c.runRestoreTest("demo")
	c.applyText(`{apiVersion: quorate.dev/v1alpha1, kind: EtcdBackup, metadata: {name: now}, spec: {archiveName: demo}}`)
	c.kubectl("wait", "etcdbackups.quorate.dev/now", "--for=condition=Ready", "--timeout=4m")
	c.replaceBy(&v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}})
	c.holds(before)
	c.holds(after)
}
