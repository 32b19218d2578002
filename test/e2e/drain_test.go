//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/manual"
	"github.com/quorate/quorate/test/verdict"
)

// These tests cordon nodes that all tests share, so they do not run in parallel. The local Kubernetes has node-local
// volumes, so an evicted member waits until its node is uncordoned.

// drain evicts the cluster's members from a node, as kubectl does, and cordons it until the test ends.
func (c *cluster) drain(ctx context.Context, node string, limit time.Duration) error {
	c.openLater(node)
	_, err := c.Run(ctx, c.Kubectl("drain", node, "--ignore-daemonsets", "--delete-emptydir-data",
		"--pod-selector="+metadata.LabelCluster+"="+c.key.Name, fmt.Sprintf("--timeout=%s", limit))...)
	return err
}

// cordon cordons the node until the test ends or open is called.
func (w *world) cordon(node string) {
	w.t.Helper()
	w.openLater(node)
	w.must(w.Cordon(w.ctx, node, true))
}

func (w *world) open(node string) {
	w.t.Helper()
	w.must(w.Cordon(w.ctx, node, false))
}

func (w *world) openLater(node string) {
	w.atLast("uncordon "+node, func(ctx context.Context) error { return w.Cordon(ctx, node, false) })
}

// spread places each member on a node of its own.
func spread(s *v1alpha1.EtcdClusterSpec) {
	s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Affinity: &corev1.Affinity{
		PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{
			TopologyKey:   corev1.LabelHostname,
			LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{metadata.LabelCluster: "demo"}},
		}}},
	}}}
}

func TestDrain_AllNodesAtOnceKeepsQuorum(t *testing.T) {
	c := newWorld(t).create("demo", spec(3, spread))
	c.ready()
	ids := c.ids()
	writing := c.write()
	done := make(chan drained)
	nodes := map[string]bool{}
	for _, m := range c.get().Status.Members {
		node := ptr.Deref(m.Node, "")
		nodes[node] = true
		c.openLater(node)
		go func() { done <- drained{node, c.drain(c.ctx, node, settle)} }()
	}
	for left := len(nodes); left > 0; left-- {
		first := <-done
		c.must(first.err)
		t.Logf("node %s is drained", first.node)
		select {
		case second := <-done:
			verdict.Broken(t, "node %s was drained as well (%v), before the member of %s was back", second.node, second.err, first.node)
		case <-time.After(8 * time.Second):
		}
		writing.continues()
		if left > 1 {
			c.condition(v1alpha1.ConditionAvailable, "True", v1alpha1.ReasonQuorate)
		}
		c.open(first.node)
	}
	c.ready()
	c.sameMembers(ids)
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

func TestDrain_AllNodesDuringUpgrade(t *testing.T) {
	c := newWorld(t).create("demo", spec(3, spread, version(releases.Etcd36)))
	c.ready()
	ids := c.ids()
	writing := c.write()
	done := make(chan drained)
	nodes := map[string]bool{}
	c.edit(version(releases.Etcd37))
	for _, m := range c.get().Status.Members {
		node := ptr.Deref(m.Node, "")
		nodes[node] = true
		c.openLater(node)
		go func() { done <- drained{node, c.drain(c.ctx, node, settle)} }()
	}
	for range nodes {
		one := <-done
		c.must(one.err)
		t.Logf("node %s is drained: %v", one.node, c.versions())
		writing.continues()
		c.open(one.node)
	}
	c.runs(releases.Etcd37)
	c.sameMembers(ids)
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

// versions returns the members' versions according to the status.
func (c *cluster) versions() map[string]string {
	c.t.Helper()
	versions := map[string]string{}
	for _, m := range c.get().Status.Members {
		versions[m.Name] = ptr.Deref(m.Version, "")
	}
	return versions
}

// drained is the result of a node's drain.
type drained struct {
	node string
	err  error
}

func TestDrain_DuringScaling(t *testing.T) {
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	writing := c.write()
	for _, replicas := range []int{5, 3} {
		node := c.pod(c.follower()).Spec.NodeName
		c.openLater(node)
		c.scale(replicas)
		ctx, cancel := context.WithTimeout(c.ctx, 90*time.Second)
		err := c.drain(ctx, node, 40*time.Second)
		cancel()
		t.Logf("the drain of %s while scaling to %d ended: %v", node, replicas, err)
		if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
			t.Fatalf("kubectl drain hangs: %v", err)
		}
		writing.continues()
		c.open(node)
		c.ready()
	}
	c.onlyVolumesOfMembers()
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

// The drain starts without a cordon before it, as in a node upgrade.
func TestDrain_SingleMemberLeavesWithoutDowntime(t *testing.T) {
	for name, storage := range map[string]v1alpha1.StorageSpec{
		"on a local volume": spec(1).Storage, "ephemeral": {Ephemeral: &v1alpha1.EphemeralStorage{}},
	} {
		t.Run(name, func(t *testing.T) {
			drainSingleMember(newWorld(t).create("demo", spec(1, func(s *v1alpha1.EtcdClusterSpec) { s.Storage = storage })))
		})
	}
}

func drainSingleMember(c *cluster) {
	c.t.Helper()
	c.localOnly() // its volumes are local
	before := c.ready()
	c.isProtectedFromEvictions(1)
	writing, node, began := c.write(), c.nodeOf("demo-0"), time.Now()
	c.openLater(node)
	c.must(c.drain(c.ctx, node, settle))
	c.t.Logf("the drain took %s", time.Since(began).Round(time.Second))
	c.await("waiting until the member runs on another node", func(now *v1alpha1.EtcdCluster) string {
		if m := now.Status.Members; len(m) != 1 || m[0].Name != "demo-0" || ptr.Deref(m[0].Node, node) == node {
			return framework.ShortStatus(now)
		}
		return framework.Ready(now)
	})
	writing.continues()
	c.sameCluster(before)
	if before.Spec.Storage.Ephemeral == nil {
		c.onlyVolumesOfMembers()
	}
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

func TestDrain_PausedSingleMemberIsReleasedAsTheStatusSays(t *testing.T) {
	c := newWorld(t).create("demo", spec(1))
	c.localOnly()
	c.ready()
	c.isProtectedFromEvictions(1)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) })
	c.reports("kubectl delete pdb")
	node := c.nodeOf("demo-0")
	c.openLater(node)
	if err := c.drain(c.ctx, node, 6*time.Second); err == nil {
		t.Fatal("the drain evicted the only copy")
	}
	status := c.pluginSays(c.plugin(), []string{"status", "demo"}, "cannot move")
	t.Log(status)
	c.runBlock(manual.Block{Page: "the status", Text: c.find(`kubectl delete pdb \S+ -n [\w-]+`, status)})
	c.must(c.drain(c.ctx, node, settle))
}

// Karpenter marks the nodes that it is about to remove, and does not cordon them.
func TestDrain_LeaderLeavesKarpenterNode(t *testing.T) {
	c := newWorld(t).create("demo", spec(3, spread))
	c.ready()
	leader := c.leader()
	node := c.pod(leader).Spec.NodeName
	taint := func(ctx context.Context, change string) error {
		_, err := c.Run(ctx, c.Kubectl("taint", "node", node, "karpenter.sh/disrupted:NoSchedule"+change)...)
		return err
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		if err := taint(ctx, "-"); err != nil {
			t.Errorf("remove the taint from node %s: %v", node, err)
		}
	})
	c.must(taint(c.ctx, ""))
	c.await("waiting until another member leads", func(obj *v1alpha1.EtcdCluster) string {
		if now := ptr.Deref(obj.Status.Leader, ""); now == leader || now == "" {
			return "the leader is " + now
		}
		return ""
	})
}
