package etcd

import (
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// Downgrader controls a downgrade of etcd by one minor version. No member can join while a downgrade is enabled: a new
// member of either minor version finds the cluster version incompatible (etcd server/etcdserver/cluster_util.go,
// allowedVersionRange).
type Downgrader interface {
	// EnableDowngrade lowers the cluster version to the minor version, such as "3.6", and makes all members convert their
	// data. Status reports when each has finished. It returns ErrLater if a downgrade is already enabled.
	EnableDowngrade(ctx context.Context, minor string) error
	// CancelDowngrade cancels the downgrade. Success proves nothing: only a Status without an enabled downgrade does.
	CancelDowngrade(ctx context.Context) error
}

// EnableDowngrade implements Downgrader.
func (c *memberClient) EnableDowngrade(ctx context.Context, minor string) error {
	ctx, cancel := c.begin(ctx, MembershipTimeout)
	defer cancel()
	_, err := c.maintenance.Downgrade(ctx, clientv3.DowngradeEnable, minor)
	switch {
	case errors.Is(err, rpctypes.ErrDowngradeInProcess):
		return c.failed("enable the downgrade", fmt.Errorf("%w: %w", ErrLater, err))
	case err != nil:
		return c.failed("enable the downgrade to "+minor, classify(err))
	}
	return nil
}

// CancelDowngrade implements Downgrader. The server only logs failures and still returns success.
func (c *memberClient) CancelDowngrade(ctx context.Context) error {
	ctx, cancel := c.begin(ctx, MembershipTimeout)
	defer cancel()
	if _, err := c.maintenance.Downgrade(ctx, clientv3.DowngradeCancel, ""); err != nil {
		return c.failed("cancel the downgrade", classify(err))
	}
	return nil
}

// downgradeTarget is the minor version to which a downgrade is enabled; empty if none is. Servers before 3.6 do not
// report it.
func downgradeTarget(r *etcdserverpb.StatusResponse) string {
	if !r.GetDowngradeInfo().GetEnabled() {
		return ""
	}
	return minorNumber(r.GetDowngradeInfo().GetTargetVersion())
}
