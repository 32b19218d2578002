//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/framework"
)

// A transaction that reads a compacted revision fails on the member that gets it, and writes on the others.
func TestAgreement_RejectedTransactionUnderLoad(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, version(releases.Etcd36)))
	c.ready()
	ids, kept := c.ids(), c.fill()
	w := c.writeEvery(time.Millisecond)
	victim := c.pod(c.follower())
	volume := c.volumeOf(victim)
	client, err := c.members.Client(c.ctx, victim.Name)
	c.must(err)
	_, err = client.Compact(c.ctx, 5)
	c.must(err)
	c.remain(ids, 70*time.Second) // no false alarm, and etcd's own check of that compaction is over

	_, err = client.Txn(c.ctx).Then(clientv3.OpPut("owner", "new"), clientv3.OpGet("a", clientv3.WithRev(2))).Commit()
	if !errors.Is(err, rpctypes.ErrCompacted) {
		t.Fatalf("the transaction ended with %v", err)
	}
	began := time.Now()
	c.eventually("waiting until the cluster is not Ready", time.Minute, func(context.Context) string {
		if obj := c.get(); meta.IsStatusConditionTrue(obj.Status.Conditions, v1alpha1.ConditionReady) {
			return framework.ShortStatus(obj)
		}
		return ""
	})
	t.Logf("Ready ended after %s", time.Since(began).Round(time.Second))
	c.onlyReplaced(ids, victim.Name)
	c.keptAsEvidence(volume, v1alpha1.ConditionActionRequired)
	c.awaitWait(reasons.WritesOnKeptVolume, 3)
	w.continues()
	c.holds(kept)
}

func TestAgreement_VotersSurviveAReplay(t *testing.T) {
	t.Parallel()
	count := func(n int64) func(*v1alpha1.EtcdClusterSpec) {
		return func(s *v1alpha1.EtcdClusterSpec) { s.Etcd = &v1alpha1.EtcdOptions{SnapshotCount: &n} }
	}
	for name, row := range map[string]struct {
		first v1alpha1.EtcdClusterSpec
		edit  func(*v1alpha1.EtcdClusterSpec)
	}{
		"upgrade":     {spec(1, version(releases.Etcd35), count(10_000)), version(releases.Etcd36)},
		"lower count": {spec(1, version(releases.Etcd36), count(1_000_000)), count(100)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newWorld(t).create("demo", row.first)
			c.ready()
			kept := []data{c.fill(), c.fill(), c.fill()}
			client, err := c.members.Client(c.ctx, "demo-0")
			c.must(err)
			for i := range 3 { // a replay applies 1 MiB at a time
				_, err = client.Put(c.ctx, fmt.Sprint("large-", i), strings.Repeat("x", 600_000))
				c.must(err)
			}
			c.scale(3)
			c.ready()
			c.edit(row.edit)
			c.ready()
			ids := c.ids()
			for range 2 {
				old := c.pod("demo-0")
				c.deletePod(old.Name, 1)
				c.replaced(old)
			}
			c.sameMembers(ids)
			c.raftCounts("demo-0", ids)
			c.holds(kept[0])
		})
	}
}

// raftCounts checks the voters that the raft of an etcd 3.6 has logged last.
func (c *cluster) raftCounts(member string, ids map[string]uint64) {
	c.t.Helper()
	parts := strings.Split(c.kubectl("logs", member), "switched to configuration voters=(")
	voters, _, _ := strings.Cut(parts[len(parts)-1], ")")
	for name, id := range ids {
		if !strings.Contains(voters, fmt.Sprint(id)) {
			c.broken("the raft of %s has the voters %s, without %s (%d)", member, voters, name, id)
		}
	}
}
