package act

import (
	"context"
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/steps"
)

func (c *rememberedClient) Alarms(context.Context) ([]etcd.Alarm, error) {
	c.dialer.asked = append(c.dialer.asked, c.pod)
	return nil, nil
}

func TestAddRaftEntry_ListsAlarmsOnce(t *testing.T) {
	t.Parallel()
	c := statetest.Formed(3).Leader(0).Build()
	dialer, through := &remembered{cluster: c}, c.Members[1]
	err := (&Executor{Etcd: dialer}).Do(t.Context(), c, steps.AddRaftEntry{Through: through.ID})
	if want := []string{string(through.Pod.UID)}; err != nil || !slices.Equal(dialer.asked, want) {
		t.Errorf("the Pods %v were asked (%v), want %v", dialer.asked, err, want)
	}
}
