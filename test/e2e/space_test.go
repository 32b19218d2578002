//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/test/framework"
)

const mebibyte = 1 << 20

// smallLog keeps the write-ahead log small, so that a test can fill a small volume's quota and not the volume.
func smallLog(s *v1alpha1.EtcdClusterSpec) {
	if s.Etcd == nil {
		s.Etcd = &v1alpha1.EtcdOptions{}
	}
	s.Etcd.SnapshotCount = new(int64(100))
	s.Etcd.ExtraArgs = []v1alpha1.ExtraArg{{Name: "max-wals", Value: "1"}}
}

// sharedDisk keeps a test that fills volumes from running next to one that measures write pauses on the same disk.
var sharedDisk sync.Mutex

func TestSpace_VolumeGrowthResolvesFullQuota(t *testing.T) {
	t.Parallel()
	sharedDisk.Lock()
	defer sharedDisk.Unlock()
	c := newWorld(t).create("demo", spec(3, volumeSize("512Mi"), smallLog, func(s *v1alpha1.EtcdClusterSpec) {
		s.Storage.MaxSize = new(resource.MustParse("1Gi"))
	}))
	c.ready()
	w := c.write()
	// The default quota is 40 % of the volume: 204 MiB, and 409 MiB when it has grown.
	c.putAll(250)
	c.volumesHave("1Gi")
	c.ready()
	c.withoutAlarm()
	w.continues()
	for memberName, status := range c.statuses() {
		if want := member.QuotaBackendBytes(c.get(), 1<<30); status.DbSizeQuota != want {
			t.Errorf("the quota of %s is %d bytes, want %d, 40 %% of 1Gi", memberName, status.DbSizeQuota, want)
		}
	}
	w.nothingLost()
}

func TestSpace_DefragmentsLeaderLast(t *testing.T) {
	t.Parallel()
	sharedDisk.Lock()
	defer sharedDisk.Unlock()
	c := newWorld(t).create("demo", spec(3, defragmentsEarly))
	c.ready()
	c.putAll(60)
	w := c.write()
	log := c.members.Log(c.ctx, append(framework.RoleChanges, defragments)...)
	c.t.Cleanup(log.Stop)
	c.fragment()
	if followed, led := framework.WhileLeading(log.Lines(), defragments); followed < 3 || led > 0 {
		t.Errorf("%d members were defragmented as followers and %d as leaders, want 3 and 0:\n%s", followed,
			led, strings.Join(log.Lines(), "\n"))
	}
	c.event(v1alpha1.ReasonDefragmenting)
	w.nothingLost()
	w.gapAtMost(tolerable)
}

// defragmentsEarly lets fragment cause a defragmentation.
func defragmentsEarly(s *v1alpha1.EtcdClusterSpec) {
	s.Maintenance = &v1alpha1.MaintenanceSpec{Defragmentation: &v1alpha1.Defragmentation{
		MinUnused: new(resource.MustParse("20Mi")),
	}}
}

// fragment deletes what putAll wrote, and waits until the operator has defragmented all three members.
func (c *cluster) fragment() {
	c.t.Helper()
	c.deleteFiller()
	c.eventually("waiting until every member is defragmented", settle, func(context.Context) string {
		statuses := c.statuses()
		for memberName, status := range statuses {
			if status.DbSize > 40*mebibyte {
				return fmt.Sprintf("the database of %s has %d bytes, of which %d are used", memberName, status.DbSize, status.DbSizeInUse)
			}
		}
		if len(statuses) < 3 {
			return fmt.Sprintf("only %d members answer", len(statuses))
		}
		return ""
	})
	c.ready()
}

// defragments is what etcd logs when it defragments (server/etcdserver/api/v3rpc/maintenance.go).
const defragments = "starting defragment"

// deleteFiller deletes what putAll wrote, and its history.
func (c *cluster) deleteFiller() {
	c.t.Helper()
	c.eventually("deleting and compacting", settle, func(ctx context.Context) string {
		etcd, err := c.members.Client(ctx, "demo-0")
		if err != nil {
			return err.Error()
		}
		deleted, err := etcd.Delete(ctx, "/filler/", clientv3.WithPrefix())
		if err != nil {
			return err.Error()
		}
		_, err = etcd.Compact(ctx, deleted.Header.Revision, clientv3.WithCompactPhysical())
		if err != nil && !errors.Is(err, rpctypes.ErrCompacted) {
			return err.Error()
		}
		return ""
	})
}

// putUntilNoSpace overwrites a value of 1 MiB, at most n times, until etcd rejects writes.
func (c *cluster) putUntilNoSpace(n int) {
	c.t.Helper()
	value := strings.Repeat("x", mebibyte)
	for i := range n {
		memberName := fmt.Sprintf("demo-%d", i%3)
		etcd, err := c.members.Client(c.ctx, memberName)
		if err == nil {
			ctx, cancel := c.within(shortly)
			_, err = etcd.Put(ctx, "/filler", value)
			cancel()
		}
		if errors.Is(err, rpctypes.ErrNoSpace) {
			return
		}
		if err != nil {
			c.t.Logf("write %d through %s: %v", i, memberName, err)
			time.Sleep(time.Second)
		}
	}
	c.t.Fatalf("the quota was not reached with %d writes of 1 MiB", n)
}

// putAll writes n values of 1 MiB to different keys, and retries each until etcd accepts it.
func (c *cluster) putAll(n int) {
	c.t.Helper()
	value, refused := strings.Repeat("x", mebibyte), 0
	for i := range n {
		attempt := 0
		c.eventually(fmt.Sprintf("writing value %d", i), 2*settle, func(ctx context.Context) string {
			attempt++
			etcd, err := c.members.Client(ctx, fmt.Sprintf("demo-%d", (i+attempt)%3))
			if err == nil {
				ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
				_, err = etcd.Put(ctx, fmt.Sprintf("/filler/%d", i), value)
				cancel()
			}
			if errors.Is(err, rpctypes.ErrNoSpace) {
				refused++
			}
			if err != nil {
				return err.Error()
			}
			return ""
		})
	}
	c.t.Logf("%d values are written, %d attempts were refused because the quota was reached", n, refused)
}

// withoutAlarm waits until etcd reports no alarm.
func (c *cluster) withoutAlarm() {
	c.t.Helper()
	c.eventually("waiting until the alarm is disarmed", settle, func(context.Context) string {
		for memberName, status := range c.statuses() {
			if len(status.Errors) > 0 {
				return memberName + " reports " + strings.Join(status.Errors, "; ") + "\n" + framework.ShortStatus(c.get())
			}
		}
		return ""
	})
}

// statuses returns the status of each reachable member by name.
func (c *cluster) statuses() map[string]*clientv3.StatusResponse {
	c.t.Helper()
	pods, err := c.members.Pods(c.ctx)
	c.must(err)
	statuses := map[string]*clientv3.StatusResponse{}
	for i := range pods {
		etcd, err := c.members.ClientOf(c.ctx, &pods[i])
		if err != nil {
			continue
		}
		ctx, cancel := c.within(shortly)
		status, err := etcd.Status(ctx, etcd.Endpoints()[0])
		cancel()
		if err == nil {
			statuses[pods[i].Name] = status
		}
	}
	return statuses
}
