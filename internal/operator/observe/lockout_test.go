package observe

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/observe/observetest"
)

func TestReadLockout_ChecksOnlyAfterWrites(t *testing.T) {
	index, checks, locked, now := uint64(100), 0, false, time.Now()
	o := &Observer{Prober: observetest.Prober{Lockout: func(context.Context, etcd.Target, string) (etcd.Lockout, error) {
		checks++
		index++
		return etcd.Lockout{Locked: locked, Entries: 1}, nil
	}}}
	for _, step := range []struct {
		what            string
		after           time.Duration
		writes          uint64
		locked, managed bool
		wantChecks      int
		want            bool
	}{
		{what: "at first", wantChecks: 1},
		{what: "at rest", after: time.Hour, wantChecks: 1},
		{what: "after auth enable", writes: 1, locked: true, wantChecks: 2, want: true},
		{what: "right after another write", after: time.Second, writes: 1, locked: true, wantChecks: 2, want: true},
		{what: "after auth disable", after: time.Minute, writes: 1, wantChecks: 3},
		{what: "once the operator manages users", after: time.Minute, writes: 1, locked: true, managed: true, wantChecks: 3},
	} {
		now, index, locked = now.Add(step.after), index+step.writes, step.locked
		c := statetest.Formed(3).TLS().Build()
		c.Now, c.MemberByID(c.Etcd.Leader).Probe.Committed = now, index
		if step.managed {
			c.Object.Spec.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled)}
		}
		o.checkAuthLockout(t.Context(), c)
		if checks != step.wantChecks || c.Etcd.ClientsLockedOut != step.want {
			t.Errorf("%s: %d checks, locked out %t; want %d, %t", step.what, checks, c.Etcd.ClientsLockedOut, step.wantChecks, step.want)
		}
	}
}
