//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/test/verdict"
)

// incarnations identify the member Pods and their containers, to detect restarts.
type incarnations map[string]struct {
	pod       types.UID
	container string
	restarts  int32
	image     string
}

func (c *cluster) incarnations() incarnations {
	c.t.Helper()
	found := incarnations{}
	for _, p := range c.memberPods() {
		i := found[p.Name]
		i.pod = p.UID
		for _, s := range p.Status.ContainerStatuses {
			if s.Name == member.EtcdContainer {
				i.container, i.restarts = s.ContainerID, s.RestartCount
			}
		}
		for _, container := range p.Spec.Containers {
			if container.Name == member.EtcdContainer {
				i.image = container.Image
			}
		}
		found[p.Name] = i
	}
	return found
}

// remade checks that all Pods, or all containers, were recreated, or that none was.
func (c *cluster) remade(before incarnations, pods, containers bool) {
	c.t.Helper()
	for name, now := range c.incarnations() {
		if (now.pod != before[name].pod) != pods {
			c.broken("%s: the Pod is %s, and was %s; want it recreated: %t", name, now.pod, before[name].pod, pods)
		}
		if (now.container != before[name].container) != containers {
			c.broken("%s: the container is %s, and was %s; want it restarted: %t", name, now.container, before[name].container, containers)
		}
	}
}

// staysAsItIs checks for a while that nothing is restarted.
func (c *cluster) staysAsItIs() {
	c.t.Helper()
	c.staysUntouched(5*time.Second, c.incarnations(), "")
}

func restartedAt(when string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.RestartedAt = &when }
}

func template(change func(*v1alpha1.PodTemplate)) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		if s.PodTemplate == nil {
			s.PodTemplate = &v1alpha1.PodTemplate{}
		}
		change(s.PodTemplate)
	}
}

func cpu(request string) func(*v1alpha1.EtcdClusterSpec) {
	return template(func(t *v1alpha1.PodTemplate) {
		t.Spec = &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{Requests: corev1.ResourceList{
			corev1.ResourceCPU: resource.MustParse(request), corev1.ResourceMemory: resource.MustParse("128Mi"),
		}}}
	})
}

func repository(name string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Image = &v1alpha1.ImageSpec{Repository: &name} }
}

// untouched fails the test if the Pod or container of any other member has changed.
func (c *cluster) untouched(before incarnations, besides string) {
	c.t.Helper()
	for name, now := range c.incarnations() {
		if name != besides && now != before[name] {
			verdict.Broken(c.t, "%s was restarted: it is %+v, before %+v", name, now, before[name])
		}
	}
}

// staysUntouched repeats the check of untouched for a while.
func (c *cluster) staysUntouched(d time.Duration, before incarnations, besides string) {
	c.t.Helper()
	c.staysSo("no member may be restarted", d, func(context.Context) string {
		c.untouched(before, besides)
		return ""
	})
}

func TestRollout_RewrittenImageCausesNoLoop(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1))
	c.ready()
	p := c.pod("demo-0")
	before := p.Status.ContainerStatuses[0]
	// A webhook or a registry mirror does this: the same image under another name.
	c.must(c.Edit(c.ctx, p, func() { p.Spec.Containers[0].Image = before.ImageID }))
	c.eventually("waiting until the container runs from the other name", settle, func(context.Context) string {
		s := c.pod("demo-0").Status.ContainerStatuses[0]
		if s.ContainerID == before.ContainerID || s.State.Running == nil || !s.Ready {
			return fmt.Sprintf("it is %+v", s)
		}
		return ""
	})
	c.ready()
	c.staysAsItIs()
}

func TestRollout_SingleMember(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1, version(releases.Etcd36)))
	c.ready()
	d := c.fill()
	before := c.incarnations()
	c.edit(restartedAt("now"))
	c.ready()
	c.remade(before, true, true)
	before = c.incarnations()
	c.edit(version(releases.Etcd37))
	c.runs(releases.Etcd37)
	c.remade(before, false, true)
	before = c.incarnations()
	c.edit(cpu("150m"))
	c.edit(template(func(t *v1alpha1.PodTemplate) { // a different QoS class, which a running Pod cannot change to
		r := t.Spec.Resources
		r.Limits = r.Requests
	}))
	c.ready()
	c.remade(before, true, true)
	c.holds(d)
}

// runs waits until the cluster is Ready and all members run the version.
func (c *cluster) runs(v string) {
	c.t.Helper()
	c.await("waiting for etcd "+v, func(obj *v1alpha1.EtcdCluster) string {
		for _, m := range obj.Status.Members {
			if ptr.Deref(m.Version, "") != v {
				return fmt.Sprintf("%s runs %s", m.Name, ptr.Deref(m.Version, "nothing"))
			}
		}
		return ""
	})
	c.ready()
}
