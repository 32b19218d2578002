//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/framework"
)

// tolerable is the longest write pause for a change that keeps the quorum: an election and a client's failover to the
// next member, on a machine that runs several tests.
const tolerable = 10 * time.Second

func TestScale_SevenToOneAndBackInOneEditEach(t *testing.T) {
	t.Parallel()
	growAndShrink(t, 7, 1, 7)
}

// An ephemeral member still runs when it is removed, so etcd checks the connections to the others.
func TestScale_DownWhileLeaderCountsWorkingPeerAsDisconnected(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", v1alpha1.EtcdClusterSpec{Storage: v1alpha1.StorageSpec{Ephemeral: &v1alpha1.EphemeralStorage{}}})
	c.ready()
	c.preferLeader("demo-0")
	ids, leader, peer := c.ids(), c.pod("demo-0").Status.PodIP, c.pod("demo-1")
	undo, err := c.BlockDialing(c.ctx, c.namespace, peer.Name, leader)
	c.must(err)
	t.Cleanup(func() { _ = undo() }) // the rule goes with the Pod
	c.must(framework.KillEtcd(peer))
	c.restarted(peer)
	c.ready()
	c.eventually("waiting until demo-0 counts demo-1 as disconnected", settle, func(ctx context.Context) string {
		links, err := etcd.ReadLinks(ctx, net.JoinHostPort(leader, "2381"), ids["demo-0"])
		if err != nil || links[ids[peer.Name]] {
			return fmt.Sprintf("it reports the peers %v (%v)", links, err)
		}
		return ""
	})
	writer := c.write()
	c.scale(1)
	c.ready()
	writer.nothingLost()
}

// unschedulable keeps new Pods Pending; those that run are left alone.
var unschedulable = map[string]string{"example.com/no-such-node": "true"}

func TestScale_StuckLearnerReportedAndRemoved(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	ids := c.ids()
	w := c.write()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Replicas = new(int32(5))
		s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{NodeSelector: unschedulable}}
	})
	c.await("waiting until the learner is reported", func(obj *v1alpha1.EtcdCluster) string {
		for _, m := range obj.Status.Members {
			if m.Name == "demo-3" && m.Role == v1alpha1.RoleLearner && ptr.Deref(m.Message, "") != "" {
				return framework.Mentions(obj, v1alpha1.ConditionReady, "learner demo-3")
			}
		}
		return "no learner demo-3 with a message: " + framework.ShortStatus(obj)
	})
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Replicas, s.PodTemplate = new(int32(3)), nil })
	c.ready()
	c.sameMembers(ids)
	c.onlyVolumesOfMembers()
	w.nothingLost()
	w.gapAtMost(tolerable)
}

func TestScale_LearnerWithoutSnapshotAddedAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1, withTLS(mode(v1alpha1.TLSDisabled))))
	c.ready()
	kept := []data{c.fill(), c.fill(), c.fill()} // after 100 log entries, a new member needs a snapshot
	undo, err := c.HangSnapshots(c.ctx, c.namespace, "demo-0")
	c.must(err)
	t.Cleanup(func() { _ = undo() }) // the test checks the error of its own call
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Replicas = new(int32(3)) })
	c.await("waiting until the learner is removed", func(obj *v1alpha1.EtcdCluster) string {
		if strings.Contains(fmt.Sprint(obj.Status.Recent), "the leader's snapshot never reached it") {
			return ""
		}
		return framework.ShortStatus(obj)
	})
	c.must(undo())
	c.ready()
	c.onlyVolumesOfMembers()
	for _, d := range kept {
		c.holds(d)
	}
}

// sameMembers checks that etcd lists the same members as before.
func (c *cluster) sameMembers(want map[string]uint64) {
	c.t.Helper()
	if got := c.ids(); fmt.Sprint(got) != fmt.Sprint(want) {
		c.broken("etcd lists the members %x, want %x as before", got, want)
	}
}
