package cluster

import (
	"context"
	"time"

	"github.com/quorate/quorate/hack/kube/internal/addons"
	"github.com/quorate/quorate/hack/kube/internal/build"
)

// InstallCertManager builds cert-manager if it is not cached, installs it in the running cluster and waits until it
// works. Done again, it changes nothing.
func (c *Cluster) InstallCertManager(ctx context.Context, builder *build.Builder) error {
	if _, err := c.running(); err != nil {
		return err
	}
	built, err := builder.CertManager(ctx)
	if err != nil {
		return err
	}
	// Not earlier: while it compiles, others can let nodes fail and load images. Meanwhile the cluster may be gone.
	if err := c.Lock(); err != nil {
		return err
	}
	state, err := c.running()
	if err != nil {
		return err
	}
	return c.Report.Step("cert-manager "+build.CertManagerVersion+" is ready", func() error {
		if err := c.nodes(state).Load(ctx, []string{built.Image}); err != nil {
			return err
		}
		return addons.InstallCertManager(ctx, c.Layout, state.Artifacts, built)
	})
}

// EnforceNetworkPolicies runs kube-router on all nodes, now and whenever they boot, and waits for its rules.
func (c *Cluster) EnforceNetworkPolicies(ctx context.Context, builder *build.Builder) error {
	state, err := c.running()
	if err != nil {
		return err
	}
	if state.KubeRouter, err = builder.KubeRouter(ctx); err != nil {
		return err
	}
	if err := c.saveState(state); err != nil {
		return err
	}
	nodes := c.nodes(state)
	return c.Report.Step("kube-router "+build.KubeRouterVersion+" enforces NetworkPolicies", func() error {
		return forEachNode(state.Workers, func(number int) error {
			if err := nodes.StartKubeRouter(ctx, number); err != nil {
				return err
			}
			return healthyTimeout.Retry(ctx, 200*time.Millisecond, func() error { return nodes.CheckKubeRouter(ctx, number) })
		})
	})
}
