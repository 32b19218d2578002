//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestCompaction_OverwritesNeverStopWrites(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, fixedQuota("64Mi")))
	c.ready()
	kept, pods := c.fill(), c.podUIDs()
	readySince := func() time.Time {
		return meta.FindStatusCondition(c.get().Status.Conditions, v1alpha1.ConditionReady).LastTransitionTime.Time
	}
	before := readySince()
	etcd, err := c.members.Client(c.ctx, "demo-0")
	c.must(err)
	// More than the quota, at 0.5 MB a second at most.
	const size, writes = 60 << 10, 1250
	var peak int64
	for range writes {
		_, err := etcd.Put(c.ctx, "/status", strings.Repeat("x", size))
		c.must(err)
		status, err := etcd.Status(c.ctx, etcd.Endpoints()[0])
		c.must(err)
		peak = max(peak, status.DbSizeInUse)
		time.Sleep(120 * time.Millisecond)
	}
	if _, err := etcd.Get(c.ctx, "/status", clientv3.WithRev(2)); !errors.Is(err, rpctypes.ErrCompacted) {
		t.Errorf("a read of the oldest revision ends with %v, want it compacted", err)
	}
	latest, err := etcd.Get(c.ctx, "/status")
	c.must(err)
	if _, err := etcd.Get(c.ctx, "/status", clientv3.WithRev(latest.Header.Revision-16*mebibyte/size)); err != nil {
		t.Errorf("the last 16 MiB of writes are not kept: %v", err)
	}
	t.Logf("%s. At most %d%% of the quota was in use", c.event(v1alpha1.ReasonCompacting).Note, 100*peak/(64*mebibyte))
	if !readySince().Equal(before) || !maps.Equal(c.podUIDs(), pods) {
		t.Errorf("Ready has changed at %s, or a Pod has: %v, want %v", readySince(), c.podUIDs(), pods)
	}
	c.holds(kept)
}

// Only the member that is asked to compact reports the freed space, and the volumes have no room for a full copy.
func TestCompaction_EndsNoSpaceOnSmallVolumes(t *testing.T) {
	t.Parallel()
	sharedDisk.Lock()
	defer sharedDisk.Unlock()
	c := newWorld(t).create("demo", spec(3, volumeSize("1Gi")))
	c.ready()
	kept := c.fill()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }) // as if the burst came between two reconciles
	c.putUntilNoSpace(600)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = nil })
	began := time.Now()
	c.withoutAlarm()
	t.Logf("the alarm ended by itself after %s", time.Since(began).Round(time.Second))
	c.ready()
	c.eventually("waiting until all files are small", settle, func(context.Context) string {
		small := 0
		for _, status := range c.statuses() {
			if status.DbSize < 32*mebibyte {
				small++
			}
		}
		if small < 3 {
			return fmt.Sprintf("only %d are", small)
		}
		return ""
	})
	c.holds(kept)
	c.holds(c.fill())
}
