package cluster

import (
	"context"

	"github.com/quorate/quorate/hack/kube/internal/addons"
	"github.com/quorate/quorate/hack/kube/internal/build"
)

// InstallDisks builds and starts the CSI driver, and creates its StorageClass. Done again, it changes nothing.
func (c *Cluster) InstallDisks(ctx context.Context, builder *build.Builder) error {
	program, err := builder.DiskDriver(ctx)
	if err != nil {
		return err
	}
	if err := c.Lock(); err != nil {
		return err
	}
	state, err := c.running()
	if err != nil {
		return err
	}
	return c.Report.Step("StorageClass attachable is ready", func() error {
		if err := c.controlPlane(state).StartDiskDriver(program, state.Workers); err != nil {
			return err
		}
		return addons.InstallDisks(ctx, c.Layout, state.Artifacts)
	})
}
