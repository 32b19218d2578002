package plan

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

// hibernate stops all members by the user's wish: followers first, and the leader, which holds every acknowledged
// write, when the others have ended. A majority is given up on purpose, so no projection is asked. Invariant: each
// member that is stopped has its data on a volume that is its own and stays, so that it can start again as the same
// member; no change of the membership is in flight. While it holds, nothing is repaired: quorum lost, replacement and
// missing Pods are rules that come later.
func hibernate(w *walk) {
	c := w.c
	switch {
	case !c.Hibernated():
		return
	case c.Etcd.Listed && c.Learner() != nil:
		// The rule about learners promotes or removes it, and forbids all other changes meanwhile.
		w.wait(v1alpha1.ReasonHibernating, "learner "+c.Learner().Name+" will be promoted or removed before the members stop")
		return
	case c.Etcd.Listed && len(c.Leftovers.Pods) > 0:
		// Its end is waited for by the rule about removals.
	case !c.Etcd.Listed && majorityReady(c):
		w.wait(v1alpha1.ReasonHibernating, "the members will stop once the operator can read etcd's member list ("+
			state.Truncate(c.Etcd.Err, maxHeard)+")")
	default:
		w.resumeUnwanted(0)
		w.stopAll()
	}
	w.end()
}

// stopAll stops one member after the other, and waits for the end of their Pods.
func (w *walk) stopAll() {
	c := w.c
	running, ending, hint := w.toStop()
	if len(running) > 0 && (w.d.Step != nil || w.forbidden&creation != 0) {
		return // something else comes first, or what has been told above is in the way
	}
	all := len(running)
	running = slices.DeleteFunc(running, w.mustRun)
	if len(running) < all && c.Etcd.Listed {
		return // a majority serves: it is not given up before all can sleep
	}
	w.stopping = true
	switch {
	case len(running) > 1 || len(running) == 1 && len(ending) == 0:
		m := slices.MinFunc(running, w.stopsBefore)
		w.propose(creation, DeletePod{Name: m.Name, UID: m.Pod.UID, Why: "the cluster is hibernated"},
			v1alpha1.ReasonHibernating, "spec.hibernated is set, and its volume is kept")
	case len(ending) > 0:
		w.wait(v1alpha1.ReasonHibernating, "the members are stopping: "+few(ending)+hint)
	case all == 0:
		w.asleep()
	}
}

// mustRun reports whether the member must not be stopped now, and says why.
func (w *walk) mustRun(m state.Member) bool {
	problem, do := stopObstacle(w.c, m)
	if what := m.Name + " cannot be stopped because " + problem; do != "" {
		w.ask(v1alpha1.ReasonHibernating, what, do)
	} else if problem != "" {
		w.wait(v1alpha1.ReasonHibernating, what)
	}
	return problem != ""
}

// toStop are the members that run, and the names of the Pods that are about to end; among them, while etcd's list
// cannot be read any more, those of members whose removal was recorded; and what a person can do when a node is off.
func (w *walk) toStop() (running []state.Member, ending []string, hint string) {
	c := w.c
	for _, m := range c.Members {
		switch {
		case m.Pod == nil:
		case m.Pod.Terminating:
			ending, hint = append(ending, m.Name+onNode(c, m.Pod.Node)), cmp.Or(hint, ifOff(c, m.Pod.Node))
		default:
			running = append(running, m)
		}
	}
	for _, p := range c.Leftovers.Pods {
		// No claim that could ever be started names its member: it was retired, or is of a bootstrap that failed.
		if !p.Terminating {
			w.propose(creation, DeletePod{Name: p.Name, UID: p.UID, Why: "the cluster is hibernated"},
				v1alpha1.ReasonHibernating, "its member was removed")
		}
		ending, hint = append(ending, p.Name+onNode(c, p.Node)), cmp.Or(hint, ifOff(c, p.Node))
	}
	return running, ending, hint
}

// stopsBefore orders the members: the leader last or, once there is none any more, the one that applied most; else from
// the highest slot down.
func (w *walk) stopsBefore(a, b state.Member) int {
	if w.c.Etcd.Leader == 0 {
		return cmp.Or(cmp.Compare(a.Probe.Applied, b.Probe.Applied), leaderLast(w.c, a, b))
	}
	return leaderLast(w.c, a, b)
}

// stopObstacle says why the member's Pod must not be stopped now: its data would go, or it would not be known that it
// must never start empty; and what a person can do about that. Empty when nothing is in the way.
func stopObstacle(c *state.Cluster, m state.Member) (problem, do string) {
	switch v := m.Volume; {
	case v == nil:
		return "its PVC cannot be found", wakeAdvice(c, m)
	case v.Terminating:
		return "its PVC " + v.Name + " is being deleted and would disappear with its Pod", wakeAdvice(c, m)
	case v.Vanishing() != "":
		return "only its Pod holds the data: " + v.Vanishing(), wakeAdvice(c, m)
	case v.Retired, v.Rebound():
		return "its PVC " + v.Name + " no longer belongs to it", wakeAdvice(c, m)
	case c.Etcd.Listed && m.Pod.Running && !m.Sealed():
		return "it has just started", ""
	default:
		return "", ""
	}
}

// wakeAdvice is what a person can do about a member that must not be stopped. Only a cluster that is awake replaces it,
// and not every one by itself.
func wakeAdvice(c *state.Cluster, m state.Member) string {
	switch why := endangered(c, m); {
	case why == "" && m.Volume == nil: // it is there, but cannot be read
		return "Remove spec.hibernated until it can be read"
	case why != "" && replaceable(c, m):
		return "Remove spec.hibernated until the member is replaced"
	}
	return "Remove spec.hibernated and, to replace the member, run " + askCommand(c, m)
}

// asleep says that everything has ended, and what waits for the end of the sleep.
func (w *walk) asleep() {
	c := w.c
	w.d.Asleep = "no Pods are running, and the volumes are kept. Remove spec.hibernated to wake the cluster"
	if len(c.Voters()) != c.Replicas() {
		w.d.Asleep += ": " + otherSize(c)
	}
}
