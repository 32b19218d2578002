//go:build e2e

package e2e

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func TestJourney_RolloutOneMemberAtATimeLeaderLast(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	ids, before, stops := c.ids(), c.incarnations(), c.stops()
	w := c.write()
	inPlace, rollouts := c.resizesInPlace(), 2
	if !inPlace {
		t.Log("this Kubernetes cannot resize Pods, so the change of CPU must recreate them")
		rollouts++
	}

	c.edit(cpu("150m"))
	c.edit(template(func(t *v1alpha1.PodTemplate) {
		t.Metadata = &v1alpha1.PodMetadata{Labels: map[string]string{"team": "a"}, Annotations: map[string]string{"note": "x"}}
	}))
	c.ready()
	c.everyMember(func(member string) { c.hasTemplate(c.pod(member), "a", "x", "150m") })
	c.edit(template(func(t *v1alpha1.PodTemplate) { t.Metadata = nil }))
	c.ready()
	c.everyMember(func(member string) { c.hasTemplate(c.pod(member), "", "", "150m") })
	c.remade(before, !inPlace, !inPlace)

	before = c.incarnations()
	start := time.Now()
	c.edit(template(func(t *v1alpha1.PodTemplate) { t.Spec.TerminationGracePeriodSeconds = new(int64(40)) }))
	c.ready()
	t.Logf("three members have the new template after %s", time.Since(start).Round(time.Second))
	c.remade(before, true, true)
	c.everyMember(func(member string) {
		if got := ptr.Deref(c.pod(member).Spec.TerminationGracePeriodSeconds, 0); got != 40 {
			t.Errorf("%s has a grace period of %d s, want 40", member, got)
		}
	})
	before = c.incarnations()
	c.edit(restartedAt(time.Now().Format(time.RFC3339)))
	c.ready()
	c.remade(before, true, true)
	c.staysAsItIs()
	c.rolled(stops, rollouts)

	c.badImageStopsAtOneMember(w)
	c.sameMembers(ids)
	c.onlyVolumesOfMembers()
	c.isProtectedFromEvictions(2)
	w.nothingLost()
	w.gapAtMost(tolerable)
}

// resizesInPlace reports whether Pods have the resize subresource, which is enabled since Kubernetes 1.33.
func (w *world) resizesInPlace() bool {
	w.t.Helper()
	core, err := w.Clientset.Discovery().ServerResourcesForGroupVersion("v1")
	w.must(err)
	return slices.ContainsFunc(core.APIResources, func(r metav1.APIResource) bool { return r.Name == "pods/resize" })
}

// hasTemplate checks the labels, annotations and resources of a member's Pod, and that it keeps the operator's labels.
func (c *cluster) hasTemplate(p *corev1.Pod, team, note, cpu string) {
	c.t.Helper()
	if p.Labels["team"] != team || p.Annotations["note"] != note || p.Labels[metadata.LabelRole] != metadata.RoleVoter {
		c.t.Errorf("%s has the labels %v and the annotations %v, want team=%q and note=%q", p.Name, p.Labels, p.Annotations,
			team, note)
	}
	reported := []*corev1.ResourceRequirements{&p.Spec.Containers[0].Resources}
	if c.resizesInPlace() { // only then does the kubelet report a container's resources
		reported = append(reported, p.Status.ContainerStatuses[0].Resources)
	}
	for _, r := range reported {
		if r == nil || r.Requests.Memory().String() != "128Mi" || r.Requests.Cpu().String() != cpu {
			c.t.Errorf("%s has the resources %v, want cpu %s", p.Name, r, cpu)
		}
	}
}

// badImageStopsAtOneMember sets an image that cannot be pulled, and reverts the edit.
func (c *cluster) badImageStopsAtOneMember(w *writing) {
	c.t.Helper()
	before := c.incarnations()
	c.edit(repository("registry.invalid/etcd"))
	broken := ""
	c.eventually("waiting for a member that cannot pull the image", settle, func(context.Context) string {
		for _, p := range c.memberPods() {
			for _, s := range p.Status.ContainerStatuses {
				if wait := s.State.Waiting; wait != nil && strings.Contains(wait.Reason, "Image") && p.UID == before[p.Name].pod {
					broken = p.Name
					return ""
				}
			}
		}
		return "there is none"
	})
	c.staysUntouched(8*time.Second, before, broken)
	w.continues()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Image = nil })
	c.ready()
	c.untouched(before, broken)
}
