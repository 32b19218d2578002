package framework

import (
	"context"
	"errors"
	"fmt"
	"time"
)

const (
	// NodeGracePeriod is how long Kubernetes calls a silent node ready: the default of --node-monitor-grace-period.
	NodeGracePeriod = 50 * time.Second
	// ShortGracePeriod lets Kubernetes notice faults that are brief. A slow API server can exceed it.
	ShortGracePeriod = 12 * time.Second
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

// SetNodeGracePeriod changes how long the local Kubernetes calls a silent node ready, until the next "kube up". It
// restarts the controller manager, so only a test that has the Kubernetes to itself may call it.
func (k *Kube) SetNodeGracePeriod(ctx context.Context, period time.Duration) error {
	return k.Node(ctx, "grace", fmt.Sprint(period.Seconds()))
}

// NodeFailure is a fault that Kubernetes notices as late as in production.
type NodeFailure struct {
	// Start is when the fault was caused.
	Start time.Time

	env   *Environment
	node  string
	fault NodeFault
}

// FailNode causes a fault. Call End even after an error.
func (e *Environment) FailNode(ctx context.Context, node string, fault NodeFault) (*NodeFailure, error) {
	f := &NodeFailure{Start: time.Now(), env: e, node: node, fault: fault}
	return f, e.Node(context.WithoutCancel(ctx), fault.cause, node)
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

// End brings the node back, and waits until it can run Pods.
func (f *NodeFailure) End(ctx context.Context) error {
	err := f.env.Node(ctx, f.fault.cure, f.node)
	return errors.Join(err, f.env.AwaitNode(ctx, f.node))
}
