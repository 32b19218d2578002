package framework

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// DropOnNode has a node drop the packets of its Pods that match one of the nftables expressions.
func (e *Environment) DropOnNode(ctx context.Context, node string, expressions ...string) (Undo, error) {
	var matches []string
	for _, expression := range expressions {
		matches = append(matches, "forward "+expression)
	}
	add, remove := dropRules("cut", matches)
	return e.onNode(ctx, node, []string{"nft", add}, []string{"nft", remove})
}

// SlowLink limits what a node sends, so that its packets queue for up to a second. A plain delay would need netem,
// which many kernels lack.
func (e *Environment) SlowLink(ctx context.Context, node string, kbitPerSecond int) (Undo, error) {
	return e.onNode(ctx, node,
		strings.Fields(fmt.Sprintf("tc qdisc replace dev eth0 root tbf rate %dkbit burst 4kb latency 1s", kbitPerSecond)),
		strings.Fields("tc qdisc delete dev eth0 root"))
}

// onNode runs one command in the node's network, and the other one to undo it.
func (e *Environment) onNode(ctx context.Context, node string, cause, cure []string) (Undo, error) {
	ctx = context.WithoutCancel(ctx) // half of a fault cannot be undone
	_, err := e.NodeExec(ctx, node, cause...)
	undone := false
	return func() (err error) {
		if !undone {
			_, err = e.NodeExec(ctx, node, cure...)
			undone = err == nil
		}
		return err
	}, err
}

// Cordon makes a node unschedulable, or schedulable again.
func (e *Environment) Cordon(ctx context.Context, node string, on bool) error {
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec": {"unschedulable": %t}}`, on))
	return e.Client.Patch(ctx, &corev1.Node{Name: node}, patch)
}

// NodeIsReady returns a check for Eventually: Kubernetes considers the node ready, or knows that it has failed.
func (e *Environment) NodeIsReady(node string, want bool) func(context.Context) string {
	return func(ctx context.Context) string {
		var n corev1.Node
		err := e.Client.Get(ctx, client.ObjectKey{Name: node}, &n)
		ready := slices.ContainsFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool {
			return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
		})
		if err != nil || ready != want {
			return fmt.Sprintf("Ready of node %s is %t (%v)", node, ready, err)
		}
		return ""
	}
}

// AwaitNode waits until a node that was brought back can run Pods. Its Ready condition is not enough: that may be from
// before the failure, and the taints and the node's DNS server follow later.
func (e *Environment) AwaitNode(ctx context.Context, node string) error {
	since := time.Now()
	return Eventually(ctx, func(ctx context.Context) string {
		return cmp.Or(e.lacksHeartbeat(ctx, node, since), e.NodeIsReady(node, true)(ctx), e.failureTaint(ctx, node),
			e.lacksDNS(ctx, node))
	})
}

func (e *Environment) lacksHeartbeat(ctx context.Context, node string, since time.Time) string {
	var lease coordinationv1.Lease
	err := e.Client.Get(ctx, client.ObjectKey{Namespace: corev1.NamespaceNodeLease, Name: node}, &lease)
	if err != nil || lease.Spec.RenewTime == nil || lease.Spec.RenewTime.Time.Before(since) {
		return fmt.Sprintf("node %s has sent no new heartbeat (%v)", node, err)
	}
	return ""
}

func (e *Environment) failureTaint(ctx context.Context, node string) string {
	var n corev1.Node
	if err := e.Client.Get(ctx, client.ObjectKey{Name: node}, &n); err != nil {
		return err.Error()
	}
	for _, taint := range n.Spec.Taints {
		if taint.Key == corev1.TaintNodeNotReady || taint.Key == corev1.TaintNodeUnreachable {
			return fmt.Sprintf("node %s has the taint %s", node, taint.Key)
		}
	}
	return ""
}

func (e *Environment) lacksDNS(ctx context.Context, node string) string {
	var dns corev1.PodList
	err := e.Client.List(ctx, &dns, client.InNamespace(metav1.NamespaceSystem),
		client.MatchingLabels{"k8s-app": "kube-dns"}, client.MatchingFields{"spec.nodeName": node})
	if err != nil || !slices.ContainsFunc(dns.Items, func(p corev1.Pod) bool { return PodReady(&p) }) {
		return fmt.Sprintf("the DNS server of node %s is not ready (%v)", node, err)
	}
	return ""
}
