//go:build e2e

package e2e

import (
	"maps"
	"slices"
	"testing"

	"github.com/quorate/quorate/test/framework"
)

func TestJourney_LostVolumesMembersReplacedInTheirSlots(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	w := c.write()

	c.locally("wipe a volume below the running etcd", func() {
		ids, victim := c.ids(), c.pod(c.follower())
		c.wipe(victim)
		c.must(framework.KillEtcd(victim)) // it refuses to start empty
		c.onlyReplaced(ids, victim.Name)
	})
	ids, victim := c.ids(), c.leader()
	c.loseVolumes(victim)
	c.onlyReplaced(ids, victim)
	w.continues()

	// As after "kubectl delete pvc --all": running members are relocated before their volumes are deleted.
	ids = c.ids()
	c.relocatedFirst(ids, slices.Sorted(maps.Keys(ids))...)
	c.isSealed()
	c.onlyVolumesOfMembers()
	w.nothingLost()
	w.gapAtMost(tolerable)
}
