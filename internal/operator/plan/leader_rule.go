package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// leaderOffCordonedNode transfers leadership away from a cordoned node before an eviction stops the leader, because an
// orderly transfer needs no election timeout. If all nodes are cordoned, the leader stays. This runs alongside other
// changes, and only picks a successor that needs no change, so leadership is not transferred back.
func leaderOffCordonedNode(w *planner) {
	c := w.c
	leader := c.MemberByID(c.Etcd.Leader)
	if leader == nil || !c.Etcd.Listed || !c.Etcd.Serving || !cordoned(c, *leader) || !transfersLeadership(c, *leader) {
		return
	}
	if !w.project(quorum.None, 0).Allowed {
		return
	}
	candidates := slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return !mayLead(c, m) })
	if len(candidates) == 0 || !w.linkedForNewLeader() {
		return
	}
	to := bestTransferee(c, candidates)
	w.propose(leadership, steps.MoveLeader{From: leader.Name, To: to.Name, FromID: leader.ID, ToID: to.ID},
		v1alpha1.ReasonMovingLeader, "node "+leader.Pod.Node+" is cordoned")
}

// mayLead reports whether the voter is healthy and there to stay, on a node that takes new Pods.
func mayLead(c *state.Cluster, m state.Member) bool {
	if m.Health != state.Healthy || !m.Pod.Ready || m.Retiring() || needOf(c, m).how != untouched {
		return false
	}
	if voters := c.Voters(); len(voters) > c.Replicas() && surplus(c, voters).ID == m.ID {
		return false
	}
	n, known := c.Nodes[m.Pod.Node]
	return known && n.Ready && !n.Unschedulable
}

// preferredLeader transfers leadership to the preferred member when there is nothing else to do.
func preferredLeader(w *planner) {
	c := w.c
	name := c.Object.Annotations[v1alpha1.AnnotationPreferredLeader]
	if name == "" || !c.Etcd.Listed || c.Etcd.Leader == 0 || c.LeaderName() == name {
		return
	}
	var to *state.Member
	var names []string
	for _, m := range c.Voters() {
		names = append(names, m.Name)
		if m.Name == name {
			to = &m
		}
	}
	if to == nil {
		w.report(reasons.Note(v1alpha1.ReasonAsSpecified,
			fmt.Sprintf("the annotation %s names %q, but no voter has this name", v1alpha1.AnnotationPreferredLeader, name)).
			Then("Set it to one of " + strings.Join(names, ", ") + ", or remove it"))
		return
	}
	if !w.idle() || !c.AllVotersHealthy() {
		return
	}
	if to.Pod.Terminating || !to.Pod.Ready || to.Retiring() || nodeLeaving(c, to.Pod.Node) {
		w.report(reasons.Note(v1alpha1.ReasonMovingLeader,
			name+" cannot become the leader as requested, because it or its node is about to stop").Of(name))
		return
	}
	if !w.linkedForNewLeader() {
		return
	}
	w.propose(membership, steps.MoveLeader{From: c.LeaderName(), To: name, FromID: c.Etcd.Leader, ToID: to.ID},
		v1alpha1.ReasonMovingLeader, "the preferred leader is "+name)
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

// nodeLeaving reports whether the node is about to be drained, or not to be relied on.
func nodeLeaving(c *state.Cluster, node string) bool {
	n, exists := c.Nodes[node]
	return exists && (n.Unschedulable || n.OutOfService || !n.Ready)
}
