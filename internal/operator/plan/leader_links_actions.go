package plan

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// linkPoll is how often a missing link is checked while DNS may be the cause. No event reports a new connection.
const linkPoll = 500 * time.Millisecond

// awaitLinks returns what has to happen before the member is stopped or removed, or gives up the leadership. It returns
// "" if the other followers are connected to each other.
//
// Invariant: the voters that remain can elect and follow any of themselves. Two members that got new addresses within
// the TTL of DNS both follow the leader, but cannot reach each other.
//
// Once DNS can no longer be the cause, only a link that both members report as down still blocks, and never a repair.
func (w *planner) awaitLinks(without uint64, activity string) string {
	repair := activity == v1alpha1.ReasonReplacingMember || activity == v1alpha1.ReasonAlarm
	for _, l := range followerLinks(w.c, without) {
		switch {
		case !w.c.Etcd.LinksRead:
			w.Signals.NeedsLinks = true
		case l.up():
		case l.fresh():
			w.wakeAfter(linkPoll)
			if !l.down() {
				return fmt.Sprintf("%s must have had time to connect to each other, because their metrics cannot be read", l)
			}
			return fmt.Sprintf("%s must connect to each other, which takes until DNS returns their new addresses", l)
		case l.down() && !repair:
			w.report(reasons.PeersDisconnected.With(l.String()).Do(reasons.ConnectPeers.With(w.c.Object.Namespace, l.a.Name)))
			return fmt.Sprintf("%s must connect to each other", l)
		}
	}
	return ""
}

// cutOff reports whether a follower is known to lack a link to another one. It is for a transfer that cannot wait.
func (w *planner) cutOff(m state.Member) bool {
	links := followerLinks(w.c, w.c.Etcd.Leader)
	w.Signals.NeedsLinks = w.Signals.NeedsLinks || len(links) > 0 && !w.c.Etcd.LinksRead
	for _, l := range links {
		if (l.a.ID == m.ID || l.b.ID == m.ID) && l.down() {
			return true
		}
	}
	return false
}
