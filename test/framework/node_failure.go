package framework

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// NodeGracePeriod is how long Kubernetes calls a silent node ready: the default of --node-monitor-grace-period.
	NodeGracePeriod = 50 * time.Second
	// localGracePeriod is the same in the local Kubernetes: 12 s, and on average half of the 2 s between its checks.
	localGracePeriod = 13 * time.Second
	// graceTolerance is how far from NodeGracePeriod a failure may be noticed and still count as realistic.
	graceTolerance = 8 * time.Second
)

// NodeFault is a way for a node to fail.
type NodeFault struct{ cause, cure string }

// The faults of a node.
var (
	PowerLoss = NodeFault{"kill", "start"}
	Partition = NodeFault{"partition", "heal"}
)

// NodeFailure is a fault that Kubernetes notices as late as in production.
type NodeFailure struct {
	// Start is when the fault was caused.
	Start time.Time

	env          *Environment
	node         string
	fault        NodeFault
	stopRenewing context.CancelFunc
	renewing     sync.WaitGroup
}

// FailNode causes a fault, and keeps the node and its Pods ready for NodeGracePeriod. The local Kubernetes would notice
// much sooner, so the node's Lease is renewed on its behalf for the difference. Call End even after an error.
func (e *Environment) FailNode(ctx context.Context, node string, fault NodeFault) (*NodeFailure, error) {
	f := &NodeFailure{Start: time.Now(), env: e, node: node, fault: fault}
	var renewals context.Context
	renewals, f.stopRenewing = context.WithTimeout(ctx, NodeGracePeriod-localGracePeriod)
	f.renewing.Go(func() {
		for renewals.Err() == nil {
			_ = f.renewLease(renewals) // AwaitNotReady reports it if too many renewals failed
			select {
			case <-renewals.Done():
			case <-time.After(slowInterval / 2):
			}
		}
	})
	return f, e.Node(context.WithoutCancel(ctx), fault.cause, node)
}

func (f *NodeFailure) renewLease(ctx context.Context) error {
	lease := &coordinationv1.Lease{Namespace: corev1.NamespaceNodeLease, Name: f.node}
	patch := fmt.Appendf(nil, `{"spec": {"renewTime": %q}}`, time.Now().UTC().Format(metav1.RFC3339Micro))
	return f.env.Client.Patch(ctx, lease, client.RawPatch(types.MergePatchType, patch))
}

// AwaitNotReady waits until Kubernetes has noticed the failure. It fails unless that took about NodeGracePeriod,
// because what was measured meanwhile would say nothing about production.
func (f *NodeFailure) AwaitNotReady(ctx context.Context) error {
	ctx, cancel := context.WithDeadline(ctx, f.Start.Add(NodeGracePeriod+graceTolerance))
	defer cancel()
	if err := Eventually(ctx, f.env.NodeIsReady(f.node, false)); err != nil {
		return fmt.Errorf("wait until Kubernetes notices the failure (TIMEOUT_SCALE delays that): %w", err)
	}
	if took := time.Since(f.Start); took < NodeGracePeriod-graceTolerance {
		return fmt.Errorf("the failure of %s was noticed after %s, want %s", f.node, took.Round(time.Second), NodeGracePeriod)
	}
	return nil
}

// End brings the node back, and waits until it is ready.
func (f *NodeFailure) End(ctx context.Context) error {
	f.stopRenewing()
	f.renewing.Wait()
	err := f.env.Node(ctx, f.fault.cure, f.node)
	return errors.Join(err, Eventually(ctx, f.env.NodeIsReady(f.node, true)))
}
