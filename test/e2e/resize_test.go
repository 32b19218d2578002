//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

func TestResize_TooMuchCPUReportedWithoutDisruption(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, cpu("100m")))
	c.ready()
	ids, before := c.ids(), c.incarnations()
	w := c.write()
	c.edit(cpu("4k"))
	obj := c.await("waiting until the status reports that no node has enough CPU", func(obj *v1alpha1.EtcdCluster) string {
		if why := framework.HasCondition(
			obj, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonResizing); why != "" {
			return why
		}
		return framework.Mentions(obj, v1alpha1.ConditionProgressing, "no known node has the CPU")
	})
	t.Log(framework.ShortStatus(obj))
	c.staysSo("the members must keep running", 5*time.Second, c.notReady)
	c.staysAsItIs()
	asked := 0
	for name := range before {
		if c.pod(name).Spec.Containers[0].Resources.Requests.Cpu().String() == "4k" {
			asked++
		}
	}
	if asked > 1 { // since Kubernetes 1.36, the API server itself rejects the resize
		t.Errorf("%d Pods request more than any node has, want the change to stop at the first", asked)
	}
	w.continues()
	c.edit(cpu("150m"))
	c.ready()
	c.untouched(before, "")
	for name := range before {
		p := c.pod(name)
		for _, cond := range p.Status.Conditions {
			if cond.Type == corev1.PodResizePending {
				t.Errorf("the resize of %s is still pending: %s", name, cond.Message)
			}
		}
		if got := p.Status.ContainerStatuses[0].Resources.Requests.Cpu().String(); got != "150m" {
			t.Errorf("%s has %s of cpu, want 150m", name, got)
		}
	}
	c.sameMembers(ids)
	w.nothingLost()
	w.gapAtMost(tolerable)
}

// Most fractional sizes, such as 1.2Gi, are not a whole number of bytes, but kubelets report whole bytes.
func TestResize_FractionalMemoryInPlace(t *testing.T) {
	t.Parallel()
	memory := func(request, limit string) func(*v1alpha1.EtcdClusterSpec) {
		return template(func(t *v1alpha1.PodTemplate) {
			t.Spec = &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
				Requests: corev1.ResourceList{
					corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse(request),
				},
				Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(limit)},
			}}
		})
	}
	c := newWorld(t).create("demo", spec(3, memory("0.1Gi", "0.3Gi")))
	c.ready()
	before := c.incarnations()
	c.edit(memory("0.15Gi", "0.35Gi"))
	c.ready()
	c.untouched(before, "")
	want := resource.MustParse("0.35Gi")
	for name := range before {
		if got := c.pod(name).Status.ContainerStatuses[0].Resources.Limits.Memory(); got.Value() != want.Value() {
			t.Errorf("%s may take %s of memory, want %s", name, got, &want)
		}
	}
}

func TestResize_MemoryRequestFollowsTheData(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	readySince := func(obj *v1alpha1.EtcdCluster) time.Time {
		return meta.FindStatusCondition(obj.Status.Conditions, v1alpha1.ConditionReady).LastTransitionTime.Time
	}
	since, before := readySince(c.ready()), c.incarnations()
	c.awaitMemoryRequests("100Mi")
	c.putMebibytes(0, 40)
	c.awaitMemoryRequests("384Mi")
	c.staysUntouched(5*time.Second, before, "")
	if obj := c.get(); framework.Ready(obj) != "" || !readySince(obj).Equal(since) {
		t.Errorf("the cluster has not stayed Ready since %s: %s", since, framework.ShortStatus(obj))
	}

	c.edit(template(func(t *v1alpha1.PodTemplate) {
		t.Spec = &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("100Mi")},
		}}
	}))
	c.awaitMemoryRequests("100Mi")
	c.ready()
	c.staysSo("the opt-out must last", 15*time.Second, c.otherMemoryRequest("100Mi"))
	c.untouched(before, "")
}

// putMebibytes writes the keys from one size of the data to another.
func (c *cluster) putMebibytes(from, to int) {
	c.t.Helper()
	const size = 128 << 10
	etcd, err := c.members.Client(c.ctx, "demo-0")
	c.must(err)
	value := strings.Repeat("x", size)
	for i := from * mebibyte / size; i < to*mebibyte/size; i++ {
		c.eventually("writing a value", settle, func(ctx context.Context) string {
			_, err := etcd.Put(ctx, fmt.Sprintf("/filler/%d", i), value)
			return errorText(err)
		})
	}
}

func (c *cluster) awaitMemoryRequests(want string) {
	c.t.Helper()
	c.eventually("waiting until all members request "+want, settle, c.otherMemoryRequest(want))
}

// otherMemoryRequest names a member that asks for another request, or has been granted another.
func (c *cluster) otherMemoryRequest(want string) func(context.Context) string {
	return func(context.Context) string {
		for _, p := range c.memberPods() {
			if len(p.Status.ContainerStatuses) == 0 || p.Status.ContainerStatuses[0].Resources == nil {
				return p.Name + " has not started"
			}
			asked, granted := p.Spec.Containers[0].Resources.Requests.Memory(), p.Status.ContainerStatuses[0].Resources.Requests.Memory()
			if asked.String() != want || granted.String() != want {
				return fmt.Sprintf("%s asks for %s, and has %s: %s", p.Name, asked, granted, framework.ShortStatus(c.get()))
			}
		}
		return ""
	}
}
