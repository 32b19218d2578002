package plan

import (
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// labelPoll is how soon Pod labels that could not be set are tried again.
const labelPoll = time.Second

// steerClients labels the Pods, and returns the slots that the Services can now leave out. A selector cannot exclude a
// Pod, so it is the other Pods that get the label. The next Pod of an avoided member is then left out from its start.
//
// Invariant: no Service selects by the label before a majority of the voters is seen to have it, nor while it would
// leave out all the others that are ready.
func (w *planner) steerClients() []int {
	c, avoid := w.c, keptFromClients(w.c)
	for _, m := range c.Members {
		if m.Pod == nil || m.Pod.Terminating && !stillDraining(c, m) { // that one stays a terminating endpoint
			continue
		}
		if label := clientsLabel(c, m, avoid); label != m.Pod.Clients {
			w.ensure(steps.LabelForClients{Member: m.Name, PodUID: m.Pod.UID, Clients: label})
			w.wakeAfter(labelPoll)
		}
	}
	others := leftForClients(c.Voters(), avoid)
	labeled := slices.DeleteFunc(slices.Clone(others), func(m state.Member) bool {
		return m.Pod.Clients != state.ClientsAllowed
	})
	if len(labeled) == 0 && len(others) > 0 {
		return nil
	}
	var slots []int
	for _, m := range avoid {
		marked := m.Pod == nil || m.Pod.Terminating || m.Pod.Clients == state.ClientsClosing
		if m.Avoided || marked && len(labeled) >= quorum.Majority(c.VoterCount()) {
			slots = append(slots, m.Slot)
		}
	}
	slices.Sort(slots)
	return slots
}

// sharesDrain reports whether the voter is the next to be removed after one that is being stopped. It leaves the
// Services at the same time, so that the other's clients do not move to it, and it needs no drain of its own.
//
// Invariant: it keeps its vote and its place in the PDB, and returns as soon as a voter that stays is unhealthy.
func sharesDrain(c *state.Cluster, m state.Member) bool {
	draining := func(other state.Member) bool { return stillDraining(c, other) }
	if !c.Etcd.Listed || !m.Avoided && !slices.ContainsFunc(c.Members, draining) {
		return false
	}
	running := slices.DeleteFunc(c.Voters(), stoppedForRemoval)
	return len(running) > c.Replicas() && surplus(c, running).ID == m.ID &&
		!slices.ContainsFunc(running, func(v state.Member) bool { return v.Health != state.Healthy })
}

// clientsLabel is the label that the member's Pod should have. It is never removed, because a Service may still select
// by it.
func clientsLabel(c *state.Cluster, m state.Member, avoid []state.Member) state.Clients {
	switch avoided := includes(avoid, m); {
	case avoided && m.Avoided && m.Pod.Clients == "":
		return "" // no Service has ever selected this Pod
	case avoided:
		return state.ClientsClosing
	case len(avoid) > 0, c.Steered, m.Pod.Clients != "":
		return state.ClientsAllowed
	default:
		return ""
	}
}

// keptFromClients returns the slow voters to avoid and, as far as they leave room, the one that is being defragmented
// or is the next to leave.
func keptFromClients(c *state.Cluster) []state.Member {
	avoid := toAvoid(c)
	for _, m := range c.Members {
		if (m.AwaitsDefragmentation() || sharesDrain(c, m)) && len(avoid) < mostAvoided(c) && !includes(avoid, m) {
			avoid = append(avoid, m)
		}
	}
	return avoid
}

// labelRole keeps a voter's Pod in the Services and the PDB, unless it is unsafe or about to be stopped.
func (w *planner) labelRole(m state.Member) {
	switch p := m.Pod; {
	case p == nil:
	case unsafeForClients(w.c, m):
		if p.Voter && !p.Withdrawn {
			w.ensure(steps.Withdraw{Member: m.Name, PodUID: p.UID})
		}
	case staysAsTerminating(w.c, m):
		if p.HasServiceLabel && p.Running {
			w.ensure(steps.Withdraw{Member: m.Name, PodUID: p.UID, OwnServiceOnly: true})
		}
	case aboutToStop(w.c, m):
		if p.Voter && !p.Withdrawn && p.Running {
			w.ensure(steps.Withdraw{Member: m.Name, PodUID: p.UID})
		}
	case p.Withdrawn, m.Listed && !m.Learner && m.Sealed() && !p.Voter:
		w.ensure(steps.MarkVoter{Member: m.Name, PodUID: p.UID})
	}
}

// readmit lets a member have clients again once it serves, and its defragmentation is over or has not begun in time.
// It reports whether it did. Invariant: a member that may have crashed has been compared first.
func (w *planner) readmit(patience time.Duration) bool {
	for _, m := range w.c.MembersWith(state.Member.AwaitsDefragmentation) {
		until := "it is defragmented"
		switch {
		case includes(w.c.Uncompared(), m):
			until = "its data is known to match theirs"
			w.reportUncompared(m)
		case m.Health == state.Healthy && m.Pod.Ready && !m.Defragmentation.Running:
			left := m.Pod.ReadySince.Add(patience).Sub(w.c.Now)
			if !w.c.Fragmented(m) || !m.Defragmentation.Ended.IsZero() || left <= 0 {
				w.ensure(readmission(m))
				return true
			}
			w.wakeAfter(left)
		}
		w.report(reasons.Note(v1alpha1.ReasonDefragmenting, m.Name+" was restarted to move its clients to the other "+
			"members, and stays out of the Services until "+until).Of(m.Name))
	}
	return false
}

// comparisonPatience is how long a member may wait for its comparison without clients before that asks for action.
const comparisonPatience = 5 * time.Minute

func (w *planner) reportUncompared(m state.Member) {
	if m.Pod.RunningFor < comparisonPatience {
		return
	}
	obj := w.c.Object
	do := reasons.RestartPod.With(obj.Namespace, m.Name) // the next Pod runs etcd's own check
	if ptr.Deref(obj.Spec.Paused, false) {
		do = reasons.ResumeCluster.With(obj.Name + " -n " + obj.Namespace)
	}
	w.report(reasons.DataNotCompared.With(m.Name).About(m.Name).Do(do))
}

func readmission(m state.Member) steps.Readmit {
	b := m.Defragmentations()
	b.Target = ""
	if m.Defragmentation.Err != "" {
		b = b.Longest(firstRest)
	}
	return steps.Readmit{Volume: m.Volume.Name, Backoff: b}
}

// restartOnRecord deletes the Pod of a member that may be interrupted, and records that in an annotation of its PVC.
func (w *planner) restartOnRecord(m state.Member, n need, annotation string) {
	record := steps.RestartRecord{Volume: m.Volume.Name, Annotation: annotation}
	w.propose(membership, steps.DeletePod{Name: m.Name, UID: m.Pod.UID, Why: n.why, Record: record}, n.activity, n.why)
}
