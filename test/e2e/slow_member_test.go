//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

// stall is longer than the kubelet and the operator wait before they restart a hung member.
const stall = 100 * time.Second

// A fast disk handles 2 GiB before any probe could fail. So the disk stalls in the middle of each operation.
func TestSlowMember_LargeDatabaseNeverKilled(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1, volumeSize("8Gi"), smallLog))
	c.ready()
	c.putGibibytes(2)
	written := c.fill()

	c.scale(3)
	joiner := c.runningPod("demo-1")
	c.stallDuring("snapshot transfer", joiner, func(snap string) bool { return exists(snap + "/tmp*") })
	c.ready()
	c.sameContainer(joiner)

	pod := c.pod(c.follower())
	etcd, err := c.members.ClientOf(c.ctx, pod)
	c.must(err)
	defragmented := make(chan error, 1)
	go func() { _, err := etcd.Defragment(c.ctx, etcd.Endpoints()[0]); defragmented <- err }()
	c.stallDuring("defragmentation", pod, func(snap string) bool { return exists(snap + "/db.tmp.*") })
	c.must(<-defragmented)
	c.ready()
	c.sameContainer(pod)

	killed, err := framework.Process(pod, "etcd")
	c.must(err)
	c.must(killed.Kill())
	var replaying *os.Process
	c.stallDuring("log replay", pod, func(string) bool {
		replaying, err = framework.Process(pod, "etcd")
		return err == nil && replaying.Pid != killed.Pid
	})
	c.ready()
	if now, err := framework.Process(pod, "etcd"); err != nil || now.Pid != replaying.Pid {
		c.broken("%s was restarted while it replayed its log (%v)", pod.Name, err)
	}
	c.holds(written)
}

func (c *cluster) putGibibytes(n int) {
	c.t.Helper()
	const size, writers = 128 << 10, 8
	etcd, err := c.members.Client(c.ctx, "demo-0")
	c.must(err)
	value := strings.Repeat("x", size)
	failures := make(chan error, writers)
	for writer := range writers {
		go func() {
			var failure error
			for i := writer; i < n<<30/size && failure == nil; i += writers {
				failure = framework.Eventually(c.ctx, func(ctx context.Context) string {
					_, err := etcd.Put(ctx, fmt.Sprintf("/filler/%d", i), value)
					return errorText(err)
				})
			}
			failures <- failure
		}()
	}
	for range writers {
		c.must(<-failures)
	}
}

func (c *cluster) runningPod(member string) *corev1.Pod {
	c.t.Helper()
	pod := &corev1.Pod{}
	c.eventually("waiting until "+member+" runs", settle, func(ctx context.Context) string {
		err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: member}, pod)
		if err != nil || pod.Status.Phase != corev1.PodRunning {
			return fmt.Sprintf("it is %q (%v)", pod.Status.Phase, err)
		}
		return ""
	})
	return pod
}

func exists(pattern string) bool {
	found, _ := filepath.Glob(pattern) // the patterns are well-formed
	return len(found) > 0
}

// stallDuring blocks all writes to the member's volume once the operation has begun. Meanwhile the member must be seen
// unhealthy, and the cluster must not ask for action.
func (c *cluster) stallDuring(operation string, pod *corev1.Pod, begun func(snapDirectory string) bool) {
	c.t.Helper()
	path, err := c.VolumePath(c.ctx, pod)
	c.must(err)
	c.eventually("waiting for the "+operation, settle, func(context.Context) string {
		if !begun(filepath.Join(path, "data", "member", "snap")) {
			return "it has not begun"
		}
		return ""
	})
	thaw, err := c.HangDisk(c.ctx, pod)
	c.must(err)
	defer func() { c.must(thaw()) }()
	var ready string
	for end := time.Now().Add(stall); time.Now().Before(end); time.Sleep(time.Second) {
		conditions := c.get().Status.Conditions
		if asks := meta.FindStatusCondition(conditions, v1alpha1.ConditionActionRequired); asks.Status == "True" {
			c.t.Fatalf("during the %s: %s", operation, asks.Message)
		}
		ready = meta.FindStatusCondition(conditions, v1alpha1.ConditionReady).Message
	}
	if c.t.Logf("%s into the %s: %s", stall, operation, ready); !strings.Contains(ready, pod.Name) {
		c.t.Fatalf("the stall missed the %s of %s", operation, pod.Name)
	}
}

func (c *cluster) sameContainer(before *corev1.Pod) {
	c.t.Helper()
	was, is := before.Status.ContainerStatuses[0], c.pod(before.Name).Status.ContainerStatuses[0]
	if is.ContainerID != was.ContainerID {
		c.broken("%s was restarted although it was only slow: %+v", before.Name, is.LastTerminationState.Terminated)
	}
}
