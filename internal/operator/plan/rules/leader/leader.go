// Package leader transfers leadership away from a member that is stopping, cordoned or slow, and to the preferred one.
package leader

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/leadership"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/plan/facts/traffic"
	"github.com/quorate/quorate/internal/operator/plan/facts/trust"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures"
	"github.com/quorate/quorate/internal/operator/steps"
)

// MoveFromUnfit transfers leadership away from a slow member, and from a cordoned node before an eviction stops the
// leader, because an orderly transfer needs no election timeout. This runs alongside other changes.
func MoveFromUnfit(w *planner.Planner) {
	c := w.Cluster
	leader := c.MemberByID(c.Etcd.Leader)
	if leader == nil || !c.Etcd.Listed || !c.Etcd.Serving || !leadership.CanTransfer(c, *leader) ||
		(!nodes.IsCordoned(c, *leader) && !traffic.TooSlowToLead(c, *leader)) ||
		!health.ProjectQuorum(c, quorum.None, 0).Allowed {
		return
	}
	to := leadership.Successor(c, *leader, false)
	if to == nil || !leadership.LeaderScoreOf(c, *to).FarAbove(leadership.LeaderScoreOf(c, *leader)) ||
		!confirmFollowersConnected(w) {
		return
	}
	why := leader.Name + " is slow"
	if !leader.Slowness.Outlier {
		why = "requests are late, and the followers show no problem of their own"
	}
	if nodes.IsCordoned(c, *leader) && !nodes.IsCordoned(c, *to) {
		why = "node " + leader.Pod.Node + " is cordoned"
	}
	w.Propose(planner.Leadership, steps.MoveLeader{From: leader.Name, To: to.Name, FromID: leader.ID, ToID: to.ID},
		v1alpha1.ReasonMovingLeader, why)
}

// MoveFromStopping transfers leadership away from a Pod that someone has deleted or evicted, while its etcd still
// serves. etcd would do that only after its clients have left, and then exit with their forwarded writes.
func MoveFromStopping(w *planner.Planner) {
	c := w.Cluster
	leader := c.MemberByID(c.Etcd.Leader)
	if leader == nil || !traffic.AboutToStop(c, *leader) || !c.Etcd.Listed || !leader.Probe.Answered ||
		!health.ProjectQuorum(c, quorum.None, 0).Allowed {
		return
	}
	if to := leadership.Successor(c, *leader, true); to != nil && !isCutOffFromAnotherFollower(w, *to) {
		w.Propose(planner.Leadership, steps.MoveLeader{From: leader.Name, To: to.Name, FromID: leader.ID, ToID: to.ID},
			v1alpha1.ReasonMovingLeader, leader.Name+" is stopping")
	}
}

// MoveToPreferred transfers leadership to the preferred member, or says why that must wait. The rule comes late, to see
// which members the other rules are about to stop. It replaces their step if that step can wait, so a stalled rollout
// does not hold up the transfer.
func MoveToPreferred(w *planner.Planner) {
	c := w.Cluster
	name := c.Object.Annotations[v1alpha1.AnnotationPreferredLeader]
	if name == "" || !c.Etcd.Listed || c.Etcd.Leader == 0 || c.LeaderName() == name {
		return
	}
	voters := state.Names(c.Voters())
	if !slices.Contains(voters, name) {
		w.Report(reasons.Note(v1alpha1.ReasonAsSpecified,
			fmt.Sprintf("the annotation %s names %q, but no voter has this name", v1alpha1.AnnotationPreferredLeader, name)).
			Suggest(reasons.ChooseOrRemove.With(strings.Join(voters, ", "))))
		return
	}
	leader, to := c.MemberByID(c.Etcd.Leader), c.Voters()[slices.Index(voters, name)]
	if leader == nil || !canPostponeProposedStep(w) {
		return
	}
	if why := cmp.Or(whyCannotLead(c, *leader, to), whyLeaderTransferMustWait(w, *leader)); why != "" {
		w.Report(reasons.Note(v1alpha1.ReasonMovingLeader, name+" cannot become the leader as requested, because "+why).
			Of(name))
	} else if confirmFollowersConnected(w) {
		w.WithdrawStep()
		w.Propose(planner.Leadership, steps.MoveLeader{From: leader.Name, To: name, FromID: leader.ID, ToID: to.ID},
			v1alpha1.ReasonMovingLeader, "the preferred leader is "+name)
	}
}

// canPostponeProposedStep reports whether the decision's step, if any, may be postponed for a leadership transfer: it
// belongs to a rollout or a scale-up, or Kubernetes is refusing new Pods anyway.
func canPostponeProposedStep(w *planner.Planner) bool {
	_, moving := w.Step().(steps.MoveLeader)
	return !moving && (w.Step() == nil || templates.PodRefusal(w.Cluster) != nil || slices.Contains([]string{
		v1alpha1.ReasonRollingOut, v1alpha1.ReasonUpgrading, v1alpha1.ReasonDowngrading, v1alpha1.ReasonResizing,
		v1alpha1.ReasonRotatingCA, v1alpha1.ReasonEnablingTLS, v1alpha1.ReasonScalingUp,
	}, w.Activity()))
}

// whyLeaderTransferMustWait says what must finish before a requested leadership transfer; empty if nothing must. Such
// work chooses the leader itself, and so would undo the transfer.
func whyLeaderTransferMustWait(w *planner.Planner, leader state.Member) string {
	busy := func(reason string) bool { return w.Activity() == reason || w.WaitsFor(reason) }
	switch {
	case !w.Cluster.Etcd.Serving || leader.Health != state.Healthy ||
		!health.ProjectQuorum(w.Cluster, quorum.None, 0).Allowed:
		return "the leader and a majority must be healthy first"
	case w.Forbids(planner.Leadership) && len(w.Blockers()) > 0:
		return w.Blockers()[0].Message
	case w.Forbids(planner.Leadership):
		return "the current change must finish first"
	case len(w.Cluster.Etcd.Alarms) > 0:
		return "etcd's alarm must be resolved first"
	case busy(v1alpha1.ReasonDefragmenting), slices.ContainsFunc(w.Cluster.Members, state.Member.AwaitsDefragmentation):
		return "a defragmentation must finish first"
	default:
		return ""
	}
}

// confirmFollowersConnected reports whether the followers are connected to each other, so that any of them could lead.
// If not, it reports the missing connection as a note.
func confirmFollowersConnected(w *planner.Planner) bool {
	missing := procedures.AwaitFollowerConnections(w, w.Cluster.Etcd.Leader, v1alpha1.ReasonMovingLeader)
	if missing != "" {
		w.Report(reasons.Note(v1alpha1.ReasonMovingLeader,
			"before leadership is transferred from "+w.Cluster.LeaderName()+", "+missing).Of(w.Cluster.LeaderName()))
	}
	return missing == ""
}

// whyCannotLead says why the voter must not take over from the leader on request; empty if it may.
func whyCannotLead(c *state.Cluster, leader, m state.Member) string {
	switch {
	case m.Health != state.Healthy:
		return "it " + m.Reason
	case traffic.TooSlowToLead(c, m):
		return "it is slow, or requests were while it led"
	case !leadership.IsStableVoter(c, m) || leadership.LeaderScoreOf(c, m) <= leadership.LeaderScoreOf(c, leader):
		return "it or its node is about to stop"
	case wouldBeRestartedEvenAsLeader(c, m):
		return "it must be restarted or replaced first: " + drift.NeedOf(c, m).Why
	default:
		return ""
	}
}

// wouldBeRestartedEvenAsLeader reports whether the voter is the next one that a rollout stops, although the leader
// comes last.
func wouldBeRestartedEvenAsLeader(c *state.Cluster, m state.Member) bool {
	leading := *c
	leading.Etcd.Leader = m.ID
	next, _ := drift.NextVoterToChange(&leading)
	stalled := !c.AllVotersHealthy() || c.VoterCount() < c.Replicas()
	return (next.ID == m.ID && !stalled) || trust.RejectsNewMembers(c, m)
}

// isCutOffFromAnotherFollower reports whether the follower is known to have lost its connection to another follower.
// Unlike confirmFollowersConnected, it does not wait for connections in an unknown state, so it suits a transfer that
// cannot wait.
func isCutOffFromAnotherFollower(w *planner.Planner, m state.Member) bool {
	links := leadership.FollowerLinks(w.Cluster, w.Cluster.Etcd.Leader)
	w.Signals.Needs.Links = w.Signals.Needs.Links || (len(links) > 0 && !w.Cluster.Etcd.LinksRead)
	for _, l := range links {
		if (l.A.ID == m.ID || l.B.ID == m.ID) && l.Down() {
			return true
		}
	}
	return false
}
