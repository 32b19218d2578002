package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/operator/steps"
)

// unfitLeader transfers leadership away from a slow member, and from a cordoned node before an eviction stops the
// leader, because an orderly transfer needs no election timeout. This runs alongside other changes.
func unfitLeader(w *planner) {
	c := w.c
	leader := c.MemberByID(c.Etcd.Leader)
	if leader == nil || !c.Etcd.Listed || !c.Etcd.Serving || !transfersLeadership(c, *leader) ||
		!cordoned(c, *leader) && !tooSlowToLead(c, *leader) || !w.project(quorum.None, 0).Allowed {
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
		!w.project(quorum.None, 0).Allowed {
		return
	}
	if to := nextLeader(c, *leader, true); to != nil {
		w.propose(leadership, steps.MoveLeader{From: leader.Name, To: to.Name, FromID: leader.ID, ToID: to.ID},
			v1alpha1.ReasonMovingLeader, leader.Name+" is stopping")
	}
}

// preferredLeader transfers leadership to the preferred member when there is nothing else to do.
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
	leader := c.MemberByID(c.Etcd.Leader)
	if leader == nil || !w.idle() || !c.AllVotersHealthy() {
		return
	}
	switch to := nextLeader(c, *leader, false); {
	case to == nil || to.Name != name:
		why := "it or its node is about to stop"
		if tooSlowToLead(c, c.Voters()[slices.Index(voters, name)]) {
			why = "it is slow, or requests were while it led"
		}
		w.report(reasons.Note(v1alpha1.ReasonMovingLeader, name+" cannot become the leader as requested, because "+why).
			Of(name))
	case w.linkedForNewLeader():
		w.propose(membership, steps.MoveLeader{From: leader.Name, To: name, FromID: leader.ID, ToID: to.ID},
			v1alpha1.ReasonMovingLeader, "the preferred leader is "+name)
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
