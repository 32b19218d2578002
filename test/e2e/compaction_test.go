//go:build e2e

package e2e

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestCompaction_OverwritesNeverStopWritesForGood(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, fixedQuota("32Mi")))
	c.ready()
	kept := c.fill()
	etcd, err := c.members.Client(c.ctx, "demo-0")
	c.must(err)
	overwrite := func(times int) error {
		for range times {
			if _, err := etcd.Put(c.ctx, "/status", strings.Repeat("x", 7<<10)); err != nil {
				return err
			}
		}
		return nil
	}
	percent := func() int64 {
		status, err := etcd.Status(c.ctx, etcd.Endpoints()[0])
		c.must(err)
		return 100 * status.DbSizeInUse / (32 * mebibyte)
	}
	for percent() < 88 {
		c.must(overwrite(20))
	}
	c.eventually("writing slowly until the operator compacts", settle, func(context.Context) string {
		c.must(overwrite(1))
		if _, err := etcd.Get(c.ctx, "/status", clientv3.WithRev(2)); !errors.Is(err, rpctypes.ErrCompacted) {
			return "all history is still there"
		}
		return ""
	})
	event := c.event(v1alpha1.ReasonCompacting)
	c.ready()
	c.must(overwrite(20))
	t.Logf("%s. No write was rejected, and %d%% of the quota is in use", event.Note, percent())

	if err := overwrite(10_000); !errors.Is(err, rpctypes.ErrNoSpace) {
		t.Fatalf("a burst right after the compaction ends with %v, want the alarm", err)
	}
	began := time.Now()
	c.withoutAlarm()
	c.ready()
	t.Logf("the alarm after a burst ended by itself in %s", time.Since(began).Round(time.Second))
	c.holds(kept)
	c.holds(c.fill())
}
