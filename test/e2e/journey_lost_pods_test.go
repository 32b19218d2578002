//go:build e2e

package e2e

import (
	"testing"

	"github.com/quorate/quorate/test/framework"
)

func TestJourney_LostPodsKeepVolumesAndMembers(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	ids := c.ids()
	w := c.write()

	c.podComesBack(c.follower(), 30)
	w.continues()
	c.podComesBack(c.leader(), 0) // no graceful shutdown, so an election follows
	w.continues()
	c.locally("kill etcd of the leader", func() {
		before := c.pod(c.leader())
		c.must(framework.KillEtcd(before))
		c.restarted(before)
		c.ready()
		w.continues()
	})
	w.gapAtMost(tolerable)

	pods, err := c.members.Pods(c.ctx)
	c.must(err)
	for _, p := range pods {
		c.deletePod(p.Name, 0)
	}
	for _, p := range pods {
		c.replaced(&p)
	}
	w.continues()
	c.sameMembers(ids)
	c.isSealed()
	w.nothingLost()
}

// podComesBack deletes a member's Pod, and waits until another one runs on the same volume.
func (c *cluster) podComesBack(member string, grace int64) {
	c.t.Helper()
	old := c.pod(member)
	volume := c.volumeOf(old)
	c.deletePod(member, grace)
	if now := c.volumeOf(c.replaced(old)); now.UID != volume.UID {
		c.broken("%s runs on PVC %s (%s), want %s (%s) as before", member, now.Name, now.UID, volume.Name, volume.UID)
	}
}
