package procedures

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/leadership"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// TransferLeadership picks another leader before the current leader is stopped or removed, which would leave the others
// to wait for an election.
func TransferLeadership(w *planner.Planner, leader state.Member, activity, fate string) {
	to := leadership.Successor(w.Cluster, leader, true)
	if to == nil {
		w.Report(reasons.Wait(activity, leader.Name+" is the leader, and no other voter is healthy").
			Of(leader.Name).Blocking(planner.Membership))
		return
	}
	if missing := AwaitFollowerConnections(w, leader.ID, activity); missing != "" {
		w.Report(reasons.Wait(activity, leader.Name+" must transfer leadership before it is "+fate).Of(leader.Name).
			Then("First, " + missing).Blocking(planner.Membership))
		return
	}
	w.Propose(planner.Membership, steps.MoveLeader{From: leader.Name, To: to.Name, FromID: leader.ID, ToID: to.ID},
		activity, leader.Name+" is about to be "+fate)
}

// linkPoll is how often a missing link is checked while DNS may be the cause. No event reports a new connection.
const linkPoll = 500 * time.Millisecond

// AwaitFollowerConnections returns what has to happen before the member is stopped or removed, or gives up the
// leadership. It returns "" if the other followers are connected to each other.
//
// Invariant: the voters that remain can elect and follow any of themselves. Two members that got new addresses within
// the TTL of DNS both follow the leader, but cannot reach each other.
//
// Once DNS can no longer be the cause, only a link that both members report as down still blocks, and never a repair.
func AwaitFollowerConnections(w *planner.Planner, without uint64, activity string) string {
	repair := activity == v1alpha1.ReasonReplacingMember || activity == v1alpha1.ReasonAlarm
	for _, l := range leadership.FollowerLinks(w.Cluster, without) {
		switch {
		case !w.Cluster.Etcd.LinksRead:
			w.Signals.Needs.Links = true
		case l.Up():
		case l.MayHaveStaleDNS():
			w.WakeAfter(linkPoll)
			if !l.Down() {
				return fmt.Sprintf("%s must have had time to connect to each other, because their metrics cannot be read", l)
			}
			return fmt.Sprintf("%s must connect to each other, which takes until DNS returns their new addresses", l)
		case l.Down() && !repair:
			w.Report(reasons.PeersDisconnected.With(l.String()).
				Do(reasons.ConnectPeers.With(w.Cluster.Object.Namespace, l.A.Name)))
			return fmt.Sprintf("%s must connect to each other", l)
		}
	}
	return ""
}
