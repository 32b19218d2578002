//go:build e2e

package e2e

import "testing"

func TestJourney_DeletedNodeMemberReplacedElsewhere(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3))
	c.ready()
	ids := c.ids()
	writing := c.write()
	victim := c.follower()
	node := c.nodeOf(victim)
	w.awayFromOperator(node)
	bringBack := w.fail(node)
	w.kubectl("delete", "node", node)
	c.onlyReplaced(ids, victim)
	now := c.ids()
	bringBack()
	w.nodeReady(node)
	c.ready()
	c.sameMembers(now)
	writing.nothingLost()
	writing.gapAtMost(tolerable + stuck)
}
