package plan

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// remove performs every removal of a listed member, in separate steps: the projection allows it, the PDB is raised, and
// leadership is transferred. Only then is the removal recorded and sent.
func (w *planner) remove(m state.Member, activity, why string) {
	c := w.c
	if verdict := project(w.c, quorum.Remove, m.ID); !verdict.Allowed {
		w.report(reasons.Wait(activity, m.Name+" cannot be removed yet: "+verdict.Reason).Of(m.Name).
			Then("It must be removed because " + why).Blocking(membership))
		return
	}
	if l := c.Learner(); !m.Learner && l != nil && needsMemberList(*l) {
		w.remove(*l, activity, "it has not started yet, and "+m.Name+" must be removed first")
		return
	}
	if other := terminating(c, m); !m.Learner && m.Pod != nil && other != "" {
		w.report(reasons.Wait(activity, fmt.Sprintf("%s will be removed once %s is running again, because %s", m.Name,
			other, why)).Of(m.Name).Blocking(membership))
		return
	}
	if !m.Learner && m.Health != state.Unhealthy {
		if missing := w.awaitLinks(m.ID, activity); missing != "" {
			w.report(reasons.Wait(activity, m.Name+" will be removed because "+why).Of(m.Name).Then("First, " + missing).
				Blocking(membership))
			return
		}
	}
	w.PDB.ProtectAll = w.PDB.ProtectAll || !m.Learner && m.Pod != nil && !w.forbids(membership)
	if w.PDB.ProtectAll {
		if all := w.minAvailable(); !pdbProtects(c, all) {
			w.report(reasons.Wait(activity, m.Name+" will be removed because "+why).Of(m.Name).
				Then("This continues once " + announced(all)).
				Blocking(membership))
			return
		}
	}
	if transfersLeadership(c, m) {
		w.transferLeadership(m, activity, "removed")
		return
	}
	if record := surgeRecord(c, m); record != nil {
		w.propose(membership, record, activity, "it stays when "+m.Name+" is removed")
		return
	}
	w.drainAndRemove(m, activity, why)
}

// drainAndRemove sends a removal that is allowed, once it makes no client wait.
func (w *planner) drainAndRemove(m state.Member, activity, why string) {
	record, drains := retirement(w.c, m), stopsBeforeRemoval(w.c, m)
	waiting := reasons.Wait(activity, m.Name+" will be removed because "+why).Of(m.Name).Blocking(membership)
	switch {
	case (drains || m.PeerStuck > 0) && record != (steps.Retire{}):
		w.propose(membership, record, activity, why)
	case drains:
		w.propose(membership, steps.DeletePod{Name: m.Name, UID: m.Pod.UID, Why: why}, activity, why)
	case stillDraining(w.c, m):
		w.waitUntil(m.Pod.GraceEnds)
		w.report(waiting.Then("First, its clients move to the other members"))
	case m.PeerStuck > 0:
		w.report(waiting.Then(fmt.Sprintf("This continues once the leader's connection to it times out, in at most %s",
			m.PeerStuck.Round(time.Second))))
	default:
		w.propose(membership, steps.RemoveMember{Name: m.Name, ID: m.ID, Why: why, Record: record}, activity, why)
	}
}

// needsMemberList reports whether a learner has yet to compare the member list in its Pod with etcd's. It crashes if
// they differ (etcd server/etcdserver/api/membership, ValidateClusterAndAssignIDs). It holds no data yet, so it is
// removed before a voter is, and added again in the slot that has become free.
func needsMemberList(l state.Member) bool {
	joined := l.Pod != nil && l.Pod.Running && l.Pod.RunningFor >= startingGrace
	return !l.Started && !l.Probe.Answered && !joined
}

// retirement is what has to be recorded before the member is removed; zero when all is.
func retirement(c *state.Cluster, m state.Member) steps.Retire {
	diverged := m.Volume != nil && (corrupt(c, m) || m.HasStaleVoters())
	evidence := diverged || m.Volume != nil && gaveUp(c, m)
	if m.Volume == nil && m.Pod == nil || m.Retiring() && (!evidence || m.Volume.Evidence) {
		return steps.Retire{}
	}
	r := steps.Retire{Name: m.Name, Volume: m.VolumeName(), Evidence: evidence, Diverged: diverged}
	if c.Ephemeral() && m.Pod != nil {
		r.PodUID = m.Pod.UID
	}
	return r
}

// surgeRecord is the record that is made before a removal that leaves as many voters as wanted, one of them in a slot
// beyond: it stands in for the one that is left, and is relocated back. It may have been added for another reason,
// before the wanted number was edited. Nil when there is nothing to record.
func surgeRecord(c *state.Cluster, leaving state.Member) steps.Step {
	voters := c.Voters()
	if leaving.Learner || len(voters) != c.Replicas()+1 {
		return nil
	}
	for _, m := range voters {
		if m.ID == leaving.ID || m.Slot < c.Replicas() || m.Surge() || m.Volume == nil && (m.Pod == nil || !c.Ephemeral()) {
			continue
		}
		r := steps.RecordSurge{Member: m.Name, Volume: m.VolumeName()}
		if c.Ephemeral() {
			r.PodUID = m.Pod.UID
		}
		return r
	}
	return nil
}

// terminating names another voter whose Pod is being deleted: an eviction that was granted before the PDB was
// raised. Not one on a node that is not ready: the end of its Pod may never be seen, and the projection counts it as
// dead already.
func terminating(c *state.Cluster, leaving state.Member) string {
	for _, m := range c.Voters() {
		if m.ID != leaving.ID && m.Pod != nil && m.Pod.Terminating {
			if n, exists := c.Nodes[m.Pod.Node]; exists && !n.Ready || nodeDeleted(c, m.Pod.Node) {
				continue
			}
			return m.Name
		}
	}
	return ""
}

// resumeUnwanted withdraws the record of removals that are no longer wanted.
func (w *planner) resumeUnwanted(wanted uint64) {
	for _, m := range w.c.Members {
		if !m.Listed || !m.Retiring() || m.ID == wanted {
			continue
		}
		r := steps.Resume{Name: m.Name, Volume: m.VolumeName()}
		if w.c.Ephemeral() && m.Pod != nil {
			r.PodUID = m.Pod.UID
		}
		w.propose(membership, r, v1alpha1.ReasonScalingDown, "its removal is no longer needed")
	}
}
