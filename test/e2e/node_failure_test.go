//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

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

// As when kind's only node restarts, the API, DNS, the operator, the members and the archiver all start together.
func TestNodeFailure_EverythingRestartsWithControlPlane(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3))
	origin := *c.ready().Status.Origin
	w.archive("demo", w.archiveVolume(), nil)
	ids, written, lineage := c.ids(), c.fill(), w.lineage("demo")

	w.restartEverything()
	falseCause := regexp.MustCompile(`.*(archiver keeps crashing|renewed certificates).*`)
	w.eventually("waiting until the restarted archiver is Ready", 2*settle, func(ctx context.Context) string {
		said, err := w.tryKubectl("get", "etcdclusters.quorate.dev,etcdarchives,events", "-o=json")
		if wrong := falseCause.FindString(said); wrong != "" {
			t.Fatalf("a false cause is reported: %s", wrong)
		}
		if err != nil {
			return err.Error()
		}
		return cmp.Or(w.notRestarted(ctx), c.notReady(ctx))
	})
	c.sameMembers(ids)
	c.holds(written)
	c.originSays(origin)
	later := c.fill()
	w.archived("demo")
	if now := w.lineage("demo"); now != lineage {
		t.Errorf("the archiver continues in the lineage %s, want %s", now, lineage)
	}
	restored := w.create("restored", spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}}
	}))
	restored.ready()
	restored.holds(written)
	restored.holds(later)
}

// restartEverything kills the control plane first, so that it records nothing of the outage, and starts it last.
func (w *world) restartEverything() {
	w.t.Helper()
	nodes := strings.Fields(w.kubectl("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}"))
	_, err := w.Run(w.ctx, w.Tool("apiserver", "kill-all")...)
	w.must(err)
	defer w.atLast("start the control plane", func(ctx context.Context) error {
		_, err := w.Run(ctx, w.Tool("apiserver", "start")...)
		return err
	})()
	for _, node := range nodes {
		defer w.fail(node)()
	}
}

// notRestarted names a Pod that is not ready again, or whose status is from before the restart.
func (w *world) notRestarted(ctx context.Context) string {
	var pods corev1.PodList
	if err := w.Client.List(ctx, &pods, client.InNamespace(w.namespace)); err != nil {
		return err.Error()
	}
	for _, p := range pods.Items {
		if p.Spec.RestartPolicy == corev1.RestartPolicyAlways &&
			(!framework.PodReady(&p) || p.Status.ContainerStatuses[0].RestartCount == 0) {
			return p.Name + " has not restarted"
		}
	}
	return ""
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
	w.awaitNodeAtLast(node)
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

// awayFromOperator moves the leading operator off this node, so that the fault does not affect it.
func (w *world) awayFromOperator(node string) {
	w.t.Helper()
	w.must(w.MoveOperatorOff(w.ctx, node))
}
