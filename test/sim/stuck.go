package sim

import (
	"context"
	"net"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/etcd"
)

// stuck is a way in which a running etcd stops answering. None of them resolves itself.
type stuck string

const (
	// frozen: the process runs no code. A restart fixes that.
	frozen stuck = "the process is frozen"
	// diskHangs: the process answers its liveness check and nothing else, and cannot be killed.
	diskHangs stuck = "the disk hangs"
	// defragmenting: an administrator started a defragmentation. Raft keeps running, and a restart would do harm.
	defragmenting stuck = "an administrator defragments it"
)

// silent reports whether the member's peers no longer hear it.
func (s stuck) silent() bool { return s == frozen || s == diskHangs }

// stick changes how the process in the Pod is stuck; the empty value frees it.
func (w *world) stick(pod *corev1.Pod, how stuck) {
	w.log("%s is stuck: %q", pod.Name, how)
	c := w.kube.containers[pod.UID]
	c.stuck, c.stuckSince = how, w.now
	w.cutOff(pod, w.untrusted[pod.UID])
	w.reachable(string(pod.UID))
}

// stuckIn is how the process in the Pod is stuck; empty when it is not.
func (w *world) stuckIn(pod *corev1.Pod) stuck {
	if c := w.kube.containers[pod.UID]; c != nil {
		return c.stuck
	}
	return ""
}

// probeLiveness is the kubelet's liveness probe.
func (k *kube) probeLiveness(pod *corev1.Pod, c *container) {
	p := pod.Spec.Containers[0].LivenessProbe
	if p == nil || c.stuck != frozen && (c.stuck == "" || p.HTTPGet.Path == "/livez?exclude=serializable_read") {
		return
	}
	if k.world.now.Sub(c.stuckSince) < time.Duration(p.PeriodSeconds*p.FailureThreshold)*time.Second {
		return
	}
	if c.stuck == defragmenting {
		k.world.fail("the kubelet kills %s during a defragmentation", pod.Name)
	}
	if c.stuck != diskHangs {
		k.world.etcd.Stop(string(pod.UID))
		c.end(k.world.now, 137, "")
		k.world.stick(pod, "")
	}
}

// checkFrozenRestart: a frozen member serves no one and keeps its data, so its Pod may be deleted. But the operator
// restarts it ahead of the kubelet only next to a quorum, with automatic repair, and within the slow member's budget.
func (w *world) checkFrozenRestart(pod *corev1.Pod) {
	if !strings.HasSuffix(w.recorded(w.livePod(pod), metadata.AnnotationSlowRestart), string(pod.UID)) {
		return
	}
	repair := ptr.Deref(w.cluster().Spec.Repair, v1alpha1.RepairSpec{})
	if !w.truth().quorate || ptr.Deref(repair.Mode, "") == v1alpha1.RepairManual {
		w.fail("frozen Pod %s is deleted without a quorum or automatic repair", pod.Name)
	}
	process, _ := w.etcd.State(string(pod.UID))
	w.checkBudget(w.livePod(pod), restartPurpose{process.MemberID, "being slow"})
}

// livePod returns the stored Pod of a request, which has only the Pod's name and UID.
func (w *world) livePod(pod *corev1.Pod) *corev1.Pod {
	if live, exists := get[*corev1.Pod](w.store, pod.Namespace, pod.Name); exists {
		return live
	}
	return pod
}

// terminate is what a kubelet does with a Pod that is being deleted.
func (k *kube) terminate(pod *corev1.Pod, c *container) {
	if c.stuck == diskHangs {
		k.report(pod, c)
		return
	}
	k.reportExit(pod, c)
	k.world.etcd.Stop(string(pod.UID))
	if pvcOf(pod) == "" {
		c.dir.Wipe()
	}
	switch {
	case len(pod.Finalizers) == 0:
		k.world.store.drop(refOf(pod))
	case pod.DeletionGracePeriodSeconds == nil:
		pod.DeletionGracePeriodSeconds = new(int64(0))
		pod.Status.ContainerStatuses[0].State = corev1.ContainerState{
			Terminated: &corev1.ContainerStateTerminated{FinishedAt: metav1.NewTime(k.world.now)},
		}
		setReady(pod, corev1.ConditionFalse, k.world.now)
		k.world.store.put(pod)
	}
}

// ReadLiveness is etcd.ReadLiveness of the member at the address.
func (w prober) ReadLiveness(_ context.Context, address, _ string) etcd.Liveness {
	ip, _, err := net.SplitHostPort(address)
	must(err)
	for uid, c := range w.kube.containers {
		if w.kube.ips[uid] == ip && !w.partitioned[c.node] && !w.hidden[uid] {
			process, _ := w.etcd.State(string(uid))
			return etcd.Liveness{
				Hung: c.stuck == frozen, Defragmenting: c.stuck == defragmenting || w.occupied[string(uid)],
				Leaderless: process.Running && process.Leader == 0,
			}
		}
	}
	return etcd.Liveness{}
}
