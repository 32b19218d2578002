//go:build e2e

package e2e

import (
	"testing"
	"time"

	"github.com/quorate/quorate/test/framework"
)

// As after a power loss on disks that ignore fsync: the volumes exist, but etcd cannot start from them.
func TestRecovery_MajorityWithDamagedDatabases(t *testing.T) {
	t.Parallel()
	world := newWorld(t)
	world.localOnly()
	c := world.create("demo", spec(3))
	c.ready()
	kept := c.fill()
	c.holds(kept)
	survivor := c.follower()
	missing := c.others(survivor)
	for _, name := range missing {
		pod := c.pod(name)
		c.damageDatabase(pod)
		_ = framework.KillEtcd(pod) // it may have crashed already
	}
	loss := c.lossOf(survivor, missing)
	c.nothingHappens(5 * time.Second)
	c.consent(loss.ID, missing...)
	c.ready()
	c.holds(kept)
	c.isTidied()
}
