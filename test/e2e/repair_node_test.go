//go:build e2e

package e2e

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

// These tests stop a shared node or cut the operator off, so they do not run in parallel.

// evictedSoon has Kubernetes delete the Pods of a node that is not ready after two seconds instead of five minutes.
func evictedSoon(s *v1alpha1.EtcdClusterSpec) {
	s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{}}
	for _, key := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
		s.PodTemplate.Spec.Tolerations = append(s.PodTemplate.Spec.Tolerations, corev1.Toleration{
			Key: key, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute,
			TolerationSeconds: new(int64(2)),
		})
	}
}

// stuck is how long etcd may block all writes while it removes a member whose machine has just failed: its writes time
// out after 5 s on each of two connections (server/etcdserver/api/rafthttp, RemovePeer).
const stuck = 10 * time.Second

func TestRepair_NodeOffTooLong(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3, repairAfter(10*time.Second), evictedSoon))
	c.ready()
	ids := c.ids()
	writing := c.write()
	victim := c.leader()
	node := c.nodeOf(victim)
	w.awayFromOperator(node)
	bringBack := w.fail(node)
	c.onlyReplaced(ids, victim)
	if now := c.nodeOf(victim); now == node {
		t.Errorf("%s runs on %s, which is off", victim, now)
	}
	writing.continues()
	now := c.ids()
	bringBack()
	w.nodeReady(node)
	c.ready()
	writing.continues()
	c.sameMembers(now)
	writing.nothingLost()
	writing.gapAtMost(tolerable + stuck)
	c.onlyVolumesOfMembers()
}

func TestRepair_InMemoryMemberAfterReboot(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	memory := v1alpha1.EphemeralMemory
	c := w.create("cache", v1alpha1.EtcdClusterSpec{
		Replicas: new(int32(3)), Storage: v1alpha1.StorageSpec{Ephemeral: &v1alpha1.EphemeralStorage{Medium: &memory}},
	})
	c.ready()
	ids := c.ids()
	writing := c.write()
	victim := c.follower()
	node := c.nodeOf(victim)
	w.awayFromOperator(node)
	w.fail(node)()
	c.onlyReplaced(ids, victim)
	writing.nothingLost()
	writing.gapAtMost(tolerable + stuck)
}

func TestRepair_PendingMemberNotReplaced(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3, repairAfter(time.Second)))
	c.ready()
	ids := c.ids()
	writing := c.write()
	victim := c.follower()
	node := c.nodeOf(victim)
	w.kubectl("cordon", node)
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if _, err := w.Run(ctx, w.Kubectl("uncordon", node)...); err != nil {
			t.Errorf("uncordon %s: %v", node, err)
		}
	})
	c.deletePod(victim, 0)
	c.await("waiting until it is reported as not running", func(obj *v1alpha1.EtcdCluster) string {
		return framework.Mentions(obj, v1alpha1.ConditionProgressing, victim+" is not running: no node ")
	})
	c.remain(ids, 15*time.Second)
	w.kubectl("uncordon", node)
	c.ready()
	c.sameMembers(ids)
	writing.nothingLost()
}

func TestRepair_PartitionedOperatorRemovesNoMember(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3, repairAfter(time.Second)))
	c.ready()
	ids := c.ids()
	writing := c.write()
	operator := w.operatorNode()
	var cut []string
	for name := range ids {
		if pod := c.pod(name); pod.Spec.NodeName != operator {
			cut = append(cut, "ip daddr "+pod.Status.PodIP)
		}
	}
	undo, err := w.DropOnNode(w.ctx, operator, cut...)
	w.must(err)
	reconnect := w.atLast("reconnect the operator", func(context.Context) error { return undo() })
	c.await("waiting until the operator notices", func(obj *v1alpha1.EtcdCluster) string {
		return framework.Mentions(obj, v1alpha1.ConditionProgressing, "is unreachable")
	})
	c.remain(ids, 20*time.Second)
	writing.continues()
	reconnect()
	c.ready()
	c.sameMembers(ids)
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

// fail cuts the node's power. The returned function boots it again.
func (w *world) fail(node string) (bringBack func()) {
	w.t.Helper()
	w.must(w.Node(w.ctx, "kill", node))
	w.awaitNodeAtLast(node)
	return w.atLast("bring "+node+" back", func(ctx context.Context) error { return w.Node(ctx, "start", node) })
}

// awaitNodeAtLast keeps the next test from starting before a failed node takes Pods again.
func (w *world) awaitNodeAtLast(node string) {
	w.atLast("wait for "+node+" on behalf of the next test", func(ctx context.Context) error {
		return w.AwaitNode(ctx, node)
	})
}

// atLast returns a function that undoes a change to shared state. It runs after the test at the latest.
func (w *world) atLast(what string, undo func(context.Context) error) func() {
	done := false
	now := func() {
		if done {
			return
		}
		done = true
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if err := undo(ctx); err != nil {
			w.t.Errorf("%s: %v", what, err)
		}
	}
	w.t.Cleanup(now)
	return now
}

func (w *world) nodeReady(node string) {
	w.t.Helper()
	w.eventually("waiting until "+node+" is ready", settle, w.NodeIsReady(node, true))
}

// operatorNode returns the node of the active operator.
func (w *world) operatorNode() string {
	w.t.Helper()
	leader, err := w.OperatorPod(w.ctx)
	w.must(err)
	return leader.Spec.NodeName
}

// remain checks for a while that the membership does not change.
func (c *cluster) remain(ids map[string]uint64, d time.Duration) {
	c.t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); {
		c.sameMembers(ids)
		select {
		case <-c.ctx.Done():
			c.t.Fatal(c.ctx.Err())
		case <-time.After(time.Second):
		}
	}
}
