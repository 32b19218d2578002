package etcd

import (
	"context"
	"fmt"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// RaiseCorrupt implements Client.
func (c *memberClient) RaiseCorrupt(ctx context.Context, id uint64) error {
	ctx, cancel := c.begin(ctx, MembershipTimeout)
	defer cancel()
	_, err := c.status.Alarm(ctx, &etcdserverpb.AlarmRequest{
		Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: id, Alarm: etcdserverpb.AlarmType_CORRUPT,
	})
	if err != nil {
		return c.failed(fmt.Sprintf("raise CORRUPT for member %x", id), classify(err))
	}
	return nil
}

// Disarm implements Client.
func (c *memberClient) Disarm(ctx context.Context, a Alarm) error {
	ctx, cancel := c.begin(ctx, MembershipTimeout)
	defer cancel()
	kind, known := etcdserverpb.AlarmType_value[string(a.Type)]
	if !known || kind == int32(etcdserverpb.AlarmType_NONE) {
		// etcd would disarm every alarm that is raised.
		return fmt.Errorf("disarm %q: unknown etcd alarm type", a.Type)
	}
	_, err := c.maintenance.AlarmDisarm(ctx, &clientv3.AlarmMember{
		MemberID: a.MemberID, Alarm: etcdserverpb.AlarmType(kind),
	})
	if err != nil {
		return c.failed(fmt.Sprintf("disarm %s of member %x", a.Type, a.MemberID), classify(err))
	}
	return nil
}
