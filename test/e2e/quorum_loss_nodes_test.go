//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// It stops two nodes that all tests share, so it does not run in parallel.
func TestRecovery_FencedNodesNeedNoConfirmation(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3, repairAfter(0)))
	c.ready()
	kept := c.fill()
	c.holds(kept)
	former, err := c.pvcs(c.ctx)
	w.must(err)
	survivor := c.memberOn(w.operatorNode())
	missing := c.others(survivor)
	deleted, tainted := c.nodeOf(missing[0]), c.nodeOf(missing[1])
	if deleted == tainted {
		t.Fatalf("%v run on one node, want them apart", missing)
	}
	var bringBack []func()
	c.unseen(func() {
		broken := c.volumeOf(c.pod(missing[1])).Spec.VolumeName
		bringBack = append(bringBack, w.fail(deleted), w.fail(tainted), w.loseDisk(broken))
	})
	w.givenUp(deleted)
	w.givenUp(tainted)
	c.reports("no quorum")
	c.nothingHappens(3 * time.Second)

	w.kubectl("delete", "node", deleted)
	for _, name := range missing {
		c.deletePod(name, 0)
	}
	loss := c.lossOf(survivor, missing, missing[0])
	c.consent(loss.ID)
	c.reports("must never run again: " + missing[1])
	c.nothingHappens(3 * time.Second)

	bringBack = append(bringBack, w.outOfService(tainted))
	c.ready()
	c.isTidied()
	c.holds(kept)
	ids := c.ids()
	for _, bring := range bringBack {
		bring()
	}
	w.nodeReady(deleted)
	w.nodeReady(tainted)
	c.nothingHappens(5 * time.Second)
	c.ready()
	c.sameMembers(ids)
	for _, pvc := range former {
		c.isKeptAside(&pvc)
	}
	c.holds(kept)
	c.holds(c.fill())
}

// memberOn is the name of the member that runs on the node.
func (c *cluster) memberOn(node string) string {
	c.t.Helper()
	var found []string
	for name := range c.ids() {
		if c.nodeOf(name) == node {
			found = append(found, name)
		}
	}
	if len(found) != 1 {
		c.t.Fatalf("node %s runs the members %v, want one", node, found)
	}
	return found[0]
}

// loseDisk binds a PersistentVolume to a nonexistent PVC, so that the real PVC loses it. The returned function undoes
// that.
func (w *world) loseDisk(name string) (find func()) {
	w.t.Helper()
	pv := &corev1.PersistentVolume{}
	w.must(w.Client.Get(w.ctx, types.NamespacedName{Name: name}, pv))
	claimedBy := func(uid types.UID, policy corev1.PersistentVolumeReclaimPolicy) func(context.Context) error {
		return func(ctx context.Context) error {
			_, err := w.Run(ctx, w.Kubectl("patch", "pv", name, "--type=merge", "--patch",
				fmt.Sprintf(`{"spec":{"persistentVolumeReclaimPolicy":%q,"claimRef":{"uid":%q}}}`, policy, uid))...)
			return err
		}
	}
	w.must(claimedBy("nobody", corev1.PersistentVolumeReclaimRetain)(w.ctx))
	return w.atLast("give "+name+" back", claimedBy(pv.Spec.ClaimRef.UID, pv.Spec.PersistentVolumeReclaimPolicy))
}

// outOfService taints the node as out of service. The returned function undoes that.
func (w *world) outOfService(node string) (end func()) {
	w.t.Helper()
	taint := func(ctx context.Context, change string) error {
		_, err := w.Run(ctx, w.Kubectl("taint", "node", node, corev1.TaintNodeOutOfService+change)...)
		return err
	}
	w.must(taint(w.ctx, "=nodeshutdown:NoExecute"))
	return w.atLast("put "+node+" into service again", func(ctx context.Context) error { return taint(ctx, "-") })
}
