//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/test/framework"
)

// It kills the operator that all tests share, so it does not run in parallel.
func TestHibernation_KeepsDataAndMembers(t *testing.T) {
	w := newWorld(t)
	c := w.create("demo", spec(3))
	before := c.ready()
	ids := c.ids()
	pvcs, err := c.pvcs(c.ctx)
	c.must(err)
	services := c.kept("Service")
	writing := c.write()

	start := time.Now()
	c.hibernate(true)
	c.must(w.KillOperator(w.ctx))
	c.asleep()
	t.Logf("hibernated after %s, including a kill of the operator", time.Since(start).Round(100*time.Millisecond))
	if got := c.kept("Service"); !slices.Equal(got, services) {
		t.Errorf("the hibernated cluster has the Services %v, want %v as before", got, services)
	}
	if got := c.get().Status.Endpoints; !slices.Equal(got, before.Status.Endpoints) {
		t.Errorf("the hibernated cluster has the endpoints %v, want %v as before", got, before.Status.Endpoints)
	}
	c.restsWithoutWrites(15 * time.Second)
	c.scale(5)
	c.await("waiting until the status reports that scaling is postponed", func(obj *v1alpha1.EtcdCluster) string {
		cond := meta.FindStatusCondition(obj.Status.Conditions, v1alpha1.ConditionProgressing)
		if !strings.Contains(cond.Message, "the spec asks for 5 voters, and etcd has 3") {
			return "it says " + cond.Message
		}
		return ""
	})
	c.scale(3)

	start = time.Now()
	c.hibernate(false)
	c.eventually("waiting for a Pod", settle, func(ctx context.Context) string {
		if pods, err := c.members.Pods(ctx); err != nil || len(pods) == 0 {
			return fmt.Sprintf("there is none (%v)", err)
		}
		return ""
	})
	c.must(w.KillOperator(w.ctx))
	c.ready()
	t.Logf("awake after %s, including a kill of the operator", time.Since(start).Round(100*time.Millisecond))
	c.sameMembers(ids)
	after, err := c.pvcs(c.ctx)
	c.must(err)
	for name, pvc := range pvcs {
		if after[name].UID != pvc.UID {
			c.broken("PVC %s was replaced during hibernation", name)
		}
	}
	c.sameCluster(before)
	writing.continues()
	c.isSealed()
	writing.nothingLost()
}

// A providerID cannot be removed, so the test ends by registering the node anew, and does not run in parallel.
func TestHibernation_KeepsCloudNodeOfLocalVolume(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1))
	c.ready()
	kept, node := c.fill(), c.nodeOf("demo-0")
	w.kubectl("patch", "node", node, "-p", `{"spec":{"providerID":"aws:///test/i-1"}}`)
	defer func() { w.retire(node)() }()
	c.hibernate(true)
	c.condition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonHibernated)
	c.reports("a placeholder Pod keeps autoscalers")
	w.kubectl("wait", "--for=condition=Ready", "pod/demo-0-placeholder")
	if p := c.placeholders()[0]; p.Spec.NodeName != node || p.Annotations[member.AnnotationDoNotDisrupt] != "true" {
		t.Errorf("the placeholder is on %s with %v, want it to keep %s", p.Spec.NodeName, p.Annotations, node)
	}
	t.Log(c.pluginSays(c.plugin(), []string{"status", "demo"}, "placeholder Pod"))
	c.hibernate(false)
	c.ready()
	c.holds(kept)
	if left := c.placeholders(); len(left) > 0 {
		t.Errorf("%s is left after waking", left[0].Name)
	}
}

func TestHibernation_NewClusterFormsFirst(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1, func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) }))
	c.asleep()
	c.hibernate(false)
	c.ready()
	d := c.fill()
	c.hibernate(true)
	c.asleep()
	// A hibernated cluster that is deleted and recreated stays hibernated, and wakes with its data.
	c.onlyLeftAfterDeletion()
	c.createAgain(spec(1, unpinned, func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) }))
	c.asleep()
	c.hibernate(false)
	c.ready()
	c.holds(d)
}

func (c *cluster) onlyLeftAfterDeletion() {
	c.t.Helper()
	c.delete()
	c.onlyLeft(map[string]int{"PersistentVolumeClaim": 1, "ConfigMap": 1})
}

func (c *cluster) hibernate(asleep bool) {
	c.t.Helper()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(asleep) })
}

// asleep waits until the cluster is hibernated: Ready, not Available, and without Pods or a PDB.
func (c *cluster) asleep() {
	c.t.Helper()
	c.condition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonHibernated)
	c.condition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonHibernated)
	c.condition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonHibernated)
	for _, kind := range []string{"Pod", "PodDisruptionBudget"} {
		if got := c.kept(kind); len(got) > 0 {
			c.t.Errorf("the hibernated cluster has the %ss %v, want none", kind, got)
		}
	}
}

// kept are the names of the cluster's objects of a kind.
func (c *cluster) kept(kind string) []string {
	c.t.Helper()
	left, err := c.left(c.ctx)
	c.must(err)
	return slices.Sorted(slices.Values(left[kind]))
}

// restsWithoutWrites checks that the operator writes nothing, if the audit log of the local Kubernetes is available.
func (c *cluster) restsWithoutWrites(rest time.Duration) {
	c.t.Helper()
	if c.Provider != framework.Local {
		return
	}
	if got := c.atRestFor(rest); len(got) > 0 {
		c.t.Errorf("the operator wrote %d times in %s of hibernation, want no writes: %v", len(got), rest, got)
	}
}
