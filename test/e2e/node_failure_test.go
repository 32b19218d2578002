//go:build e2e

package e2e

import (
	"context"
	"strings"
	"testing"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

// These tests stop nodes that all tests share, so they do not run in parallel.

func TestNodeFailure_ClusterServesAndRecovers(t *testing.T) {
	nodeFault(t, "kill", "start", func(c *cluster) string { return c.follower() })
}

func TestNodeFailure_LeaderPartitioned(t *testing.T) {
	nodeFault(t, "partition", "heal", func(c *cluster) string { return c.leader() })
}

func TestNodeFailure_AllNodesRebootWithSameMembers(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3))
	c.ready()
	ids, written := c.ids(), c.fill()
	out, err := w.Run(w.ctx, w.Kubectl("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}")...)
	w.must(err)
	nodes := strings.Fields(out)
	var bringBack []func()
	for _, node := range nodes {
		bringBack = append(bringBack, w.fail(node))
	}
	for _, node := range nodes {
		w.givenUp(node)
	}
	for _, boot := range bringBack {
		boot()
	}
	c.ready()
	c.sameMembers(ids)
	c.holds(written)
	c.onlyVolumesOfMembers()
}

func nodeFault(t *testing.T, fault, remedy string, choose func(*cluster) string) {
	t.Helper()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3))
	c.ready()
	ids := c.ids()
	writing := c.write()
	victim := choose(c)
	node := c.pod(victim).Spec.NodeName
	w.awayFromOperator(node)

	w.must(w.Node(w.ctx, fault, node))
	bringBack := w.atLast("bring "+node+" back", func(ctx context.Context) error { return w.Node(ctx, remedy, node) })
	c.await("waiting until the loss is reported", func(obj *v1alpha1.EtcdCluster) string {
		if ptr.Deref(obj.Status.Leader, "") == victim {
			return victim + " is still reported as the leader"
		}
		for _, m := range obj.Status.Members {
			if m.Name == victim && m.Health != v1alpha1.HealthHealthy {
				return framework.HasCondition(obj, v1alpha1.ConditionAvailable, "True", v1alpha1.ReasonQuorate)
			}
		}
		return victim + " is not reported unhealthy: " + framework.ShortStatus(obj)
	})
	w.givenUp(node)
	writing.continues()
	c.sameMembers(ids) // a failed node removes no member

	bringBack()
	c.ready()
	c.sameMembers(ids)
	record := writing.nothingLost()
	t.Logf("the node of %s failed (%s): no write was acknowledged for at most %s", victim, fault, record.LongestGap)
	writing.gapAtMost(tolerable)
}

// givenUp waits until Kubernetes knows that the node has failed.
func (w *world) givenUp(node string) {
	w.t.Helper()
	w.eventually("waiting until Kubernetes gives "+node+" up", settle, w.NodeIsReady(node, false))
}

// awayFromOperator moves the operator off this node, so that the fault does not affect it.
func (w *world) awayFromOperator(node string) {
	w.t.Helper()
	w.must(framework.Eventually(w.ctx, func(ctx context.Context) string {
		pods, err := w.OperatorPods(ctx)
		if err != nil {
			return err.Error()
		}
		for _, p := range pods {
			if p.Spec.NodeName == node && p.DeletionTimestamp == nil {
				if _, err := w.Run(ctx, w.Kubectl("cordon", node)...); err != nil {
					return err.Error()
				}
				if err := w.KillOperator(ctx); err != nil {
					return err.Error()
				}
				return "the operator runs on " + node
			}
		}
		if _, err = w.Run(ctx, w.Kubectl("uncordon", node)...); err != nil {
			return err.Error()
		}
		return ""
	}))
}
