//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/verdict"
)

// These tests replace the operator's Pods, and stop or cordon nodes, so they do not run in parallel.

// failoverLimit covers the Lease's 15 s and two of the standby's polls, which are up to 4.4 s apart: one sees the last
// renewal, and one takes the Lease.
const failoverLimit = 25 * time.Second

func TestOperator_StandbyLeadsWhenTheLeadersNodeDies(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	w.restartOperator()
	c := w.create("demo", spec(3))
	c.ready()
	ids, writing := c.ids(), c.write()
	leader, standby := w.leaderAndStandby()
	node := leader.Spec.NodeName
	if standby.Spec.NodeName == node {
		t.Fatalf("both replicas run on %s", node)
	}
	victim := c.memberOn(node)
	w.eventually("waiting for the leader's metrics", settle, w.exportsBuildInfo(leader))
	if own := w.ownMetricsOf(standby); len(own) > 0 {
		t.Errorf("the standby exports %q, want none of Quorate's metrics", own)
	}

	start := time.Now()
	bringBack := w.fail(node)
	w.eventually("waiting until the standby leads", settle, w.exportsBuildInfo(standby))
	took := time.Since(start)
	c.await("waiting until the loss is reported", func(obj *v1alpha1.EtcdCluster) string {
		if !slices.ContainsFunc(obj.Status.Members, func(m v1alpha1.MemberStatus) bool {
			return m.Name == victim && m.Health != v1alpha1.HealthHealthy
		}) {
			return framework.ShortStatus(obj)
		}
		return ""
	})
	t.Logf("the standby led after %.1f s, and reported %s after %.1f s", took.Seconds(), victim, time.Since(start).Seconds())
	writing.continues()

	bringBack()
	c.ready()
	c.sameMembers(ids)
	writing.nothingLost()
	if now, _ := w.leaderAndStandby(); now.UID != standby.UID {
		t.Errorf("%s leads after the node's return, want still %s", now.Name, standby.Name)
	}
	if took > failoverLimit {
		verdict.TooSlow(t, "the standby led after %s, want at most %s", took, failoverLimit)
	}
}

func TestOperator_ReplicasPreferSeparateNodes(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	nodes := strings.Fields(w.kubectl("get", "nodes", "-o=jsonpath={.items[*].metadata.name}"))
	rollsOutTo := func(want int) {
		t.Helper()
		on := w.restartOperator()
		t.Logf("the replicas run on %v", on)
		if len(on) != want {
			t.Errorf("the replicas run on %v, want %d nodes", on, want)
		}
	}
	for _, node := range nodes[1:] {
		w.cordon(node)
	}
	rollsOutTo(1)
	// Both old Pods are on one of two nodes. If the scheduler counted them, it would put both new ones on the other.
	w.open(nodes[1])
	rollsOutTo(2)
	for _, node := range nodes[2:] {
		w.open(node)
	}
	rollsOutTo(2)
}

// restartOperator rolls out new Pods, as an upgrade does, and returns their nodes.
func (w *world) restartOperator() []string {
	w.t.Helper()
	const annotation = "example.com/restarted-at" // that of kubectl rollout restart changes only once a second
	now := time.Now().Format(time.RFC3339Nano)
	w.kubectl("--namespace="+framework.OperatorNamespace, "patch", "deployment", framework.OperatorDeployment, "--patch",
		fmt.Sprintf(`{"spec": {"template": {"metadata": {"annotations": {%q: %q}}}}}`, annotation, now))
	pods := w.operatorRolledOut("the restarted operator", func(pod *corev1.Pod) bool { return pod.Annotations[annotation] == now })
	if len(pods) != framework.OperatorReplicas {
		w.t.Fatalf("the operator has %d replicas, want %d", len(pods), framework.OperatorReplicas)
	}
	return slices.Compact([]string{pods[0].Spec.NodeName, pods[1].Spec.NodeName})
}

func (w *world) operatorDeployment() *appsv1.Deployment {
	w.t.Helper()
	d := &appsv1.Deployment{}
	w.must(w.Client.Get(w.ctx, client.ObjectKey{Namespace: framework.OperatorNamespace, Name: framework.OperatorDeployment}, d))
	return d
}

// operatorRolledOut waits until the operator has as many Pods as its Deployment asks for, all ready and up to date.
func (w *world) operatorRolledOut(what string, upToDate func(*corev1.Pod) bool) (pods []corev1.Pod) {
	w.t.Helper()
	want := int(*w.operatorDeployment().Spec.Replicas)
	w.eventually("waiting for "+what, settle, func(ctx context.Context) string {
		var err error
		if pods, err = w.OperatorPods(ctx); err != nil || len(pods) != want {
			return fmt.Sprintf("there are %d Pods (%v), want %d", len(pods), err, want)
		}
		for _, pod := range pods {
			if !upToDate(&pod) || !framework.PodReady(&pod) || pod.DeletionTimestamp != nil {
				return pod.Name + " is old or not ready"
			}
		}
		return ""
	})
	return pods
}

func (w *world) leaderAndStandby() (leader, standby *corev1.Pod) {
	w.t.Helper()
	pods := w.operatorRolledOut("both replicas", func(*corev1.Pod) bool { return true })
	leader, err := w.OperatorPod(w.ctx)
	w.must(err)
	return leader, &pods[slices.IndexFunc(pods, func(p corev1.Pod) bool { return p.UID != leader.UID })]
}

// ownMetricsOf returns the quorate_* series of one replica.
func (w *world) ownMetricsOf(pod *corev1.Pod) []string {
	w.t.Helper()
	address, stop, err := w.Reach(w.ctx, pod, metricsPort)
	w.must(err)
	defer stop()
	code, page := w.fetch("https://"+address+"/metrics", w.metricsReader("reader"))
	if code != http.StatusOK || !strings.Contains(page, "\ngo_goroutines ") {
		w.t.Fatalf("%s serves no metrics: status %d", pod.Name, code)
	}
	return slices.DeleteFunc(strings.Split(page, "\n"), func(line string) bool { return !strings.HasPrefix(line, "quorate_") })
}

func (w *world) exportsBuildInfo(pod *corev1.Pod) func(context.Context) string {
	return func(context.Context) string {
		if !strings.Contains(strings.Join(w.ownMetricsOf(pod), "\n"), "quorate_build_info{") {
			return pod.Name + " does not export quorate_build_info"
		}
		return ""
	}
}
