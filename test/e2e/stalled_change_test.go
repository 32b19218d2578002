//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
)

func neverPull(s *v1alpha1.EtcdClusterSpec) {
	s.Image = &v1alpha1.ImageSpec{PullPolicy: new(corev1.PullNever)}
}

// awaitWait waits until the status lists the cause, and that many members serve.
func (c *cluster) awaitWait(cause *reasons.Cause, healthy int) *v1alpha1.EtcdCluster {
	c.t.Helper()
	return c.await(fmt.Sprintf("waiting for %s with %d healthy members", cause.Reason, healthy), func(obj *v1alpha1.EtcdCluster) string {
		listed := slices.ContainsFunc(obj.Status.Waits, func(w v1alpha1.Wait) bool { return w.Reason == cause.Reason })
		if n := len(healthyMembers(obj)); !listed || n != healthy {
			return fmt.Sprintf("%d are healthy, and the waits are %v", n, obj.Status.Waits)
		}
		return ""
	})
}

func healthyMembers(obj *v1alpha1.EtcdCluster) (names []string) {
	for _, m := range obj.Status.Members {
		if m.Health == v1alpha1.HealthHealthy {
			names = append(names, m.Name)
		}
	}
	return names
}

func TestStalledUpgrade_HoldsNoRequestAndSurvivesLostPods(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c, owner := w.create("demo", spec(3, version(releases.Etcd36), neverPull)), shell{w, w.Kubeconfig()}
	c.ready()
	writing, ids := c.write(), c.ids()
	c.edit(version("3.6.71"))
	stalled := c.awaitWait(reasons.ImageNotFound, 2)
	follower := slices.DeleteFunc(healthyMembers(stalled), func(name string) bool { return name == *stalled.Status.Leader })[0]

	owner.run("kubectl quorate move-leader demo " + follower + " -n " + w.namespace)
	owner.run("kubectl quorate replace demo " + follower + " --yes -n " + w.namespace)
	c.awaitWait(reasons.ImageNotFound, 2) // the rollout tries again

	c.kubectl("delete", "pods", "-l", "app.kubernetes.io/component=member")
	writing.continues()
	c.edit(version(releases.Etcd36))
	c.ready()
	if c.ids()[follower] == ids[follower] {
		t.Errorf("%s was not replaced", follower)
	}
	writing.nothingLost()
}

func TestStalledRollout_RestoreAndWakeUseTheProvenTemplate(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c, owner := w.create("demo", spec(3)), shell{w, w.Kubeconfig()}
	c.ready()
	c.etcdctl("demo-0", "put", "key", "archived")
	w.archive("demo", w.archiveVolume(), nil)
	w.archived("demo")
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: "auth-token", Value: "typo"}}}
	})
	c.awaitWait(reasons.CrashLoop, 2)

	owner.run("kubectl quorate restore demo --archive demo --in-place --yes -n "+w.namespace, "serving the restored data")
	if left := c.get().Spec.Restore; left != nil {
		t.Errorf("spec.restore was not removed: %+v", left)
	}
	c.awaitValue("key", "archived")
	owner.run("kubectl quorate hibernate demo --yes -n " + w.namespace)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = nil })
	c.awaitValue("key", "archived")
}

// awaitValue waits for a linearizable read from demo-0 or demo-1, one of which may be the canary.
func (c *cluster) awaitValue(key, value string) {
	c.t.Helper()
	c.eventually("waiting until etcd serves "+key, settle, func(ctx context.Context) string {
		for _, member := range []string{"demo-0", "demo-1"} {
			out, _ := c.Run(ctx, c.Tool("kubectl", "-n", c.namespace, "exec", member, "--", "etcdctl", "get", key)...)
			if strings.Contains(out, value) {
				return ""
			}
		}
		return "no member returns " + value
	})
}

func TestStalledUpgrade_OnlyMemberReturnsToTheProvenTemplate(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, version(releases.Etcd36), neverPull))
	c.ready()
	c.etcdctl("demo-0", "put", "key", "kept")
	c.edit(version("3.7.71"))
	c.awaitWait(reasons.ImageNotFound, 1)
	c.awaitValue("key", "kept")
	c.edit(version(releases.Etcd37))
	c.ready()
	c.runs(releases.Etcd37)
}

func TestOutage_EditReachesEveryMember(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	c.etcdctl("demo-0", "put", "key", "kept")
	c.kubectl("create", "quota", "memory", "--hard=limits.memory=8Gi")
	c.kubectl("delete", "pods", "-l", "app.kubernetes.io/component=member")
	c.awaitWait(reasons.QuotaNeedsResources, 0)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
			Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("512Mi")},
		}}}
	})
	c.ready()
	c.awaitValue("key", "kept")
}
