package plan

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// hibernate stops all members at the user's request: followers first, then the leader, which holds every acknowledged
// write. Quorum is given up on purpose, so there is no projection. Invariant: each stopped member has its data on its
// own volume, which is kept, so that it can restart as the same member; no membership change is in flight. Nothing is
// repaired during hibernation, because the rules for quorum loss, replacement and missing Pods come later.
func hibernate(w *planner) {
	c := w.c
	switch {
	case !c.Hibernated():
		return
	case c.Etcd.Listed && c.Learner() != nil:
		// The rule about learners promotes or removes it, and forbids all other changes meanwhile.
		w.report(reasons.Wait(v1alpha1.ReasonHibernating,
			"learner "+c.Learner().Name+" will be promoted or removed before the members stop").Of(c.Learner().Name))
		return
	case c.Etcd.Listed && len(c.Leftovers.Pods) > 0:
		// Its end is waited for by the rule about removals.
	case !c.Etcd.Listed && majorityReady(c):
		w.report(reasons.Wait(v1alpha1.ReasonHibernating,
			"the members will stop once the operator can read etcd's member list ("+state.Truncate(c.Etcd.Err, maxHeard)+")"))
	default:
		w.resumeUnwanted(0)
		w.stopAll()
	}
	w.end()
}

// stopAll stops one member at a time, and waits for their Pods to terminate.
func (w *planner) stopAll() {
	c := w.c
	running, ending, hint := w.toStop()
	if len(running) > 0 && (w.step() != nil || w.forbids(creation)) {
		return // something else comes first, or a problem reported above blocks it
	}
	all := len(running)
	running = slices.DeleteFunc(running, func(m state.Member) bool { return w.mustRun(m) })
	if len(running) < all && c.Etcd.Listed {
		return // a majority serves: it is not given up before all can sleep
	}
	w.PDB.Remove = true
	switch {
	case len(running) > 1 || len(running) == 1 && len(ending) == 0:
		m := slices.MinFunc(running, func(a, b state.Member) int { return stopsBefore(c, a, b) })
		w.propose(creation, steps.DeletePod{Name: m.Name, UID: m.Pod.UID, Why: "the cluster is hibernated"},
			v1alpha1.ReasonHibernating, "spec.hibernated is set, and its volume is kept")
	case len(ending) > 0:
		w.report(reasons.Wait(v1alpha1.ReasonHibernating, "the members are stopping: "+abbreviate(ending)).Suggest(hint))
	case all == 0:
		w.asleep()
	}
}

// mustRun reports whether the member must not be stopped now, and says why.
func (w *planner) mustRun(m state.Member) bool {
	p := stopProblem(w.c, m)
	if p != nil {
		w.report(*p)
	}
	return p != nil
}

// toStop returns the running members, the names of the terminating Pods, and the advice for a node that is down. While
// etcd's member list is unavailable, the Pods include those of members whose removal was recorded.
func (w *planner) toStop() (running []state.Member, ending []string, hint reasons.Action) {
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
		// No PVC that could ever be started names its member: it was retired, or belongs to a failed bootstrap.
		if !p.Terminating {
			w.propose(creation, steps.DeletePod{Name: p.Name, UID: p.UID, Why: "the cluster is hibernated"},
				v1alpha1.ReasonHibernating, "its member was removed")
		}
		ending, hint = append(ending, p.Name+onNode(c, p.Node)), cmp.Or(hint, ifOff(c, p.Node))
	}
	return running, ending, hint
}

// stopsBefore orders the members: the leader last or, once there is none anymore, the one that applied most; else from
// the highest slot down.
func stopsBefore(c *state.Cluster, a, b state.Member) int {
	if c.Etcd.Leader == 0 {
		return cmp.Or(cmp.Compare(a.Probe.Applied, b.Probe.Applied), leaderLast(c, a, b))
	}
	return leaderLast(c, a, b)
}

// stopProblem says why the member's Pod must not be stopped now, and what to do about it: its data would be lost, or
// it is not yet recorded that it must never start empty. It is nil if nothing blocks it.
func stopProblem(c *state.Cluster, m state.Member) *reasons.Problem {
	because := func(why string, do reasons.Action) *reasons.Problem {
		return new(reasons.Wait(v1alpha1.ReasonHibernating, m.Name+" cannot be stopped because "+why).Do(do))
	}
	switch v := m.Volume; {
	case v == nil:
		return because("its PVC cannot be found", wakeAdvice(c, m))
	case v.Terminating:
		return because("its PVC "+v.Name+" is being deleted and would disappear with its Pod", wakeAdvice(c, m))
	case v.Vanishing() != "":
		return because("only its Pod holds the data: "+v.Vanishing(), wakeAdvice(c, m))
	case v.Retired, v.Rebound():
		return because("its PVC "+v.Name+" no longer belongs to it", wakeAdvice(c, m))
	case c.Etcd.Listed && m.Pod.Running && !m.Sealed():
		return because("it has just started", reasons.NoAction)
	default:
		return nil
	}
}

// wakeAdvice is the advice for a member that must not be stopped. It is only replaced while the cluster is awake, and
// not always automatically.
func wakeAdvice(c *state.Cluster, m state.Member) reasons.Action {
	switch why := endangered(c, m); {
	case why == "" && m.Volume == nil: // it is there, but cannot be read
		return reasons.WakeUntilReadable
	case why != "" && replaceable(c, m):
		return reasons.WakeUntilReplaced
	}
	return reasons.WakeAndReplace.With(askCommand(c, m))
}

// asleep reports that all Pods have terminated, and what is deferred until the cluster wakes.
func (w *planner) asleep() {
	c := w.c
	w.Signals.Asleep = "no Pods are running, and the volumes are kept. Remove spec.hibernated to wake the cluster"
	if c.VoterCount() != c.Replicas() {
		w.Signals.Asleep += ": " + otherSize(c)
	}
}
