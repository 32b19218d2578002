package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// unfitLeader transfers leadership away from a slow member, and from a cordoned node before an eviction stops the
// leader, because an orderly transfer needs no election timeout. This runs alongside other changes.
func unfitLeader(w *planner) {
	c := w.c
	leader := c.MemberByID(c.Etcd.Leader)
	if leader == nil || !c.Etcd.Listed || !c.Etcd.Serving || !transfersLeadership(c, *leader) ||
		!cordoned(c, *leader) && !tooSlowToLead(c, *leader) || !project(w.c, quorum.None, 0).Allowed {
		return
	}
	to := nextLeader(c, *leader, false)
	if to == nil || !meritOf(c, *to).farAbove(meritOf(c, *leader)) || !w.linkedForNewLeader() {
		return
	}
	why := leader.Name + " is slow"
	if !leader.Slowness.Outlier {
		why = "requests are late, and the followers show no problem of their own"
	}
	if cordoned(c, *leader) && !cordoned(c, *to) {
		why = "node " + leader.Pod.Node + " is cordoned"
	}
	w.propose(leadership, steps.MoveLeader{From: leader.Name, To: to.Name, FromID: leader.ID, ToID: to.ID},
		v1alpha1.ReasonMovingLeader, why)
}

// stoppingLeader transfers leadership away from a Pod that someone has deleted or evicted, while its etcd still serves.
// etcd would do that only after its clients have left, and then exit with their forwarded writes.
func stoppingLeader(w *planner) {
	c := w.c
	leader := c.MemberByID(c.Etcd.Leader)
	if leader == nil || !aboutToStop(c, *leader) || !c.Etcd.Listed || !leader.Probe.Answered ||
		!project(w.c, quorum.None, 0).Allowed {
		return
	}
	if to := nextLeader(c, *leader, true); to != nil && !w.cutOff(*to) {
		w.propose(leadership, steps.MoveLeader{From: leader.Name, To: to.Name, FromID: leader.ID, ToID: to.ID},
			v1alpha1.ReasonMovingLeader, leader.Name+" is stopping")
	}
}

// preferredLeader transfers leadership to the preferred member, or says why that must wait. It comes last to see what
// the other rules are about to stop, but goes before their step if that can wait. So no stalled change holds it.
func preferredLeader(w *planner) {
	c := w.c
	name := c.Object.Annotations[v1alpha1.AnnotationPreferredLeader]
	if name == "" || !c.Etcd.Listed || c.Etcd.Leader == 0 || c.LeaderName() == name {
		return
	}
	voters := names(c.Voters())
	if !slices.Contains(voters, name) {
		w.report(reasons.Note(v1alpha1.ReasonAsSpecified,
			fmt.Sprintf("the annotation %s names %q, but no voter has this name", v1alpha1.AnnotationPreferredLeader, name)).
			Suggest(reasons.ChooseOrRemove.With(strings.Join(voters, ", "))))
		return
	}
	leader, to := c.MemberByID(c.Etcd.Leader), c.Voters()[slices.Index(voters, name)]
	if leader == nil || !w.stepCanWait() {
		return
	}
	if why := cmp.Or(whyCannotLead(c, *leader, to), w.whyLeaderStays(*leader)); why != "" {
		w.report(reasons.Note(v1alpha1.ReasonMovingLeader, name+" cannot become the leader as requested, because "+why).
			Of(name))
	} else if w.linkedForNewLeader() {
		w.withdrawStep()
		w.propose(leadership, steps.MoveLeader{From: leader.Name, To: name, FromID: leader.ID, ToID: to.ID},
			v1alpha1.ReasonMovingLeader, "the preferred leader is "+name)
	}
}

// stepCanWait reports whether the decision's step, if any, belongs to a rollout or a scale-up, or is being refused.
func (w *planner) stepCanWait() bool {
	_, moving := w.step().(steps.MoveLeader)
	return !moving && (w.step() == nil || podRefusal(w.c) != nil || slices.Contains([]string{
		v1alpha1.ReasonRollingOut, v1alpha1.ReasonUpgrading, v1alpha1.ReasonDowngrading, v1alpha1.ReasonResizing,
		v1alpha1.ReasonRotatingCA, v1alpha1.ReasonEnablingTLS, v1alpha1.ReasonScalingUp,
	}, w.activity()))
}

// whyLeaderStays names the work that a requested transfer waits behind; empty if there is none. That is work that
// chooses the leader itself, and so would undo the transfer.
func (w *planner) whyLeaderStays(leader state.Member) string {
	busy := func(reason string) bool { return w.activity() == reason || w.waitsFor(reason) }
	switch {
	case !w.c.Etcd.Serving || leader.Health != state.Healthy || !project(w.c, quorum.None, 0).Allowed:
		return "the leader and a majority must be healthy first"
	case w.forbids(leadership):
		return w.blockers()[0].Message
	case len(w.c.Etcd.Alarms) > 0:
		return "etcd's alarm must be resolved first"
	case busy(v1alpha1.ReasonDefragmenting), slices.ContainsFunc(w.c.Members, state.Member.AwaitsDefragmentation):
		return "a defragmentation must finish first"
	default:
		return ""
	}
}

// linkedForNewLeader reports whether every follower could follow another one. If not, it says what is missing.
func (w *planner) linkedForNewLeader() bool {
	missing := w.awaitLinks(w.c.Etcd.Leader, v1alpha1.ReasonMovingLeader)
	if missing != "" {
		w.report(reasons.Note(v1alpha1.ReasonMovingLeader,
			"before leadership is transferred from "+w.c.LeaderName()+", "+missing).Of(w.c.LeaderName()))
	}
	return missing == ""
}
