//go:build integration

package etcd_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/etcdtest"
)

// The test writes more than the WAL's share of the smallest volume that causes no warning. etcd purges WAL files at
// startup and then every 30 s, so the test restarts it instead of waiting.
func TestRealEtcd_WALFitsSmallestVolume(t *testing.T) {
	t.Parallel()
	c := etcdtest.NewCluster(t, "3.7")
	m := c.Member("a")
	m.Flags = logFlags("3.7.3")
	c.Bootstrap("a")
	c.AwaitServing("a")
	writeLarge(t, c.Client("a"), 450)
	c.Start("a")
	c.AwaitServing("a")
	room, log := member.LogRoom(member.SmallestVolume), int64(0)
	for range 60 {
		if log = diskUsage(t, filepath.Join(m.Dir, "member", "wal")); log <= room {
			return
		}
		time.Sleep(time.Second)
	}
	t.Errorf("with %q the log takes %d bytes, want at most %d", m.Flags, log, room)
}

// writeLarge writes that many 1 MiB values concurrently.
func writeLarge(t *testing.T, c *clientv3.Client, values int) {
	t.Helper()
	const writers = 8
	var wg sync.WaitGroup
	for range writers {
		wg.Go(func() {
			for range (values + writers - 1) / writers {
				if _, err := c.Put(t.Context(), "large", strings.Repeat("x", 1<<20)); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
}

// logFlags bound the log of a member on the smallest volume.
func logFlags(version string) []string {
	c := &v1alpha1.EtcdCluster{}
	c.Spec.Storage.Size = resource.NewQuantity(member.SmallestVolume, resource.BinarySI)
	flags := member.Flags(c, state.Incarnation{Version: version}, state.Start{})
	return slices.DeleteFunc(flags, func(flag string) bool {
		return !strings.HasPrefix(flag, "--snapshot-count=") && !strings.HasPrefix(flag, "--max-wals=")
	})
}

// diskUsage is how large the files in the directory are, in bytes.
func diskUsage(t *testing.T, dir string) int64 {
	t.Helper()
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	total := int64(0)
	for _, file := range files {
		if info, err := file.Info(); err == nil { // it may have been deleted since
			total += info.Size()
		}
	}
	return total
}
