package act

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/steps"
)

func (e *Executor) raiseCorruptAlarm(ctx context.Context, c *state.Cluster, s steps.RaiseCorrupt) error {
	asked, err := e.clientForMembershipChange(c, s)
	if err != nil {
		return err
	}
	if err := asked.RaiseCorrupt(ctx, s.Member); err != nil {
		return fmt.Errorf("%s: %w", s, err)
	}
	return nil
}

// disarmAlarm clears an alarm.
func (e *Executor) disarmAlarm(ctx context.Context, c *state.Cluster, s steps.DisarmAlarm) error {
	asked, err := e.clientForMembershipChange(c, s)
	if err != nil {
		return err
	}
	if err := asked.Disarm(ctx, etcd.Alarm{Type: etcd.AlarmType(s.Type), MemberID: s.Member}); err != nil {
		return fmt.Errorf("%s: %w", s, err)
	}
	return nil
}
