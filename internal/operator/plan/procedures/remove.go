package procedures

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/leadership"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/facts/traffic"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// RemoveMember performs every removal of a listed member, in separate steps: a healthy majority must remain, the PDB is
// raised, and leadership is transferred. Only then is the removal recorded and sent.
func RemoveMember(w *planner.Planner, m state.Member, activity, why string) {
	c := w.Cluster
	if verdict := health.ProjectQuorum(c, quorum.Remove, m.ID); !verdict.Allowed {
		w.Report(reasons.Wait(activity, m.Name+" cannot be removed yet: "+verdict.Reason).Of(m.Name).
			Then("It must be removed because " + why).Blocking(planner.Membership))
		return
	}
	if l := c.Learner(); !m.Learner && l != nil && hasYetToValidateMemberList(*l) {
		RemoveMember(w, *l, activity, "it has not started yet, and "+m.Name+" must be removed first")
		return
	}
	if other := otherTerminatingVoter(c, m); !m.Learner && m.Pod != nil && other != "" {
		w.Report(reasons.Wait(activity, fmt.Sprintf("%s will be removed once %s is running again, because %s", m.Name,
			other, why)).Of(m.Name).Blocking(planner.Membership))
		return
	}
	if !m.Learner && m.Health != state.Unhealthy {
		if missing := AwaitFollowerConnections(w, m.ID, activity); missing != "" {
			w.Report(reasons.Wait(activity, m.Name+" will be removed because "+why).Of(m.Name).Then("First, " + missing).
				Blocking(planner.Membership))
			return
		}
	}
	w.PDB.ProtectAll = w.PDB.ProtectAll || (!m.Learner && m.Pod != nil && !w.Forbids(planner.Membership))
	if w.PDB.ProtectAll {
		if all := MinAvailable(w); !PDBProtects(c, all) {
			w.Report(reasons.Wait(activity, m.Name+" will be removed because "+why).Of(m.Name).
				Then("This continues once " + PDBObservedText(all)).
				Blocking(planner.Membership))
			return
		}
	}
	if leadership.CanTransfer(c, m) {
		TransferLeadership(w, m, activity, "removed")
		return
	}
	if record := markExtraVoterStep(c, m); record != nil {
		w.Propose(planner.Membership, record, activity, "it stays when "+m.Name+" is removed")
		return
	}
	drainAndRemove(w, m, activity, why)
}

// drainAndRemove moves the clients away from a member that may be removed, and then proposes the removal.
func drainAndRemove(w *planner.Planner, m state.Member, activity, why string) {
	record, drains := markForRemovalStep(w.Cluster, m), stopsBeforeRemoval(w.Cluster, m)
	waiting := reasons.Wait(activity, m.Name+" will be removed because "+why).Of(m.Name).Blocking(planner.Membership)
	lag := traffic.RemainingProxyLag(w.Cluster, m)
	if !w.Forbids(planner.Membership) {
		w.Removing = m.ID
	}
	switch {
	case (drains || m.PeerStuck > 0) && record != (steps.Retire{}):
		w.Propose(planner.Membership, record, activity, why)
	case drains:
		w.Propose(planner.Membership, steps.DeletePod{Name: m.Name, UID: m.Pod.UID, Why: why}, activity, why)
	case traffic.StillDraining(w.Cluster, m):
		w.WaitUntil(m.Pod.GraceEnds)
		w.Report(waiting.Then("First, its clients move to the other members"))
	case traffic.MayLeaveServices(w.Cluster, m) && !traffic.OutOfServices(m):
		w.Propose(planner.Membership, steps.Withdraw{Member: m.Name, PodUID: m.Pod.UID, ForRemoval: true}, activity, why)
	case lag > 0:
		w.WaitUntil(w.Cluster.Now.Add(lag))
		w.Report(waiting.Then("First, its clients move to the other members"))
	case m.PeerStuck > 0:
		w.Report(waiting.Then(fmt.Sprintf("This continues once the leader's connection to it times out, in at most %s",
			m.PeerStuck.Round(time.Second))))
	default:
		w.Propose(planner.Membership, steps.RemoveMember{Name: m.Name, ID: m.ID, Why: why, Record: record}, activity, why)
	}
}

// hasYetToValidateMemberList reports whether a learner has not yet compared the member list in its Pod with etcd's. The
// learner crashes if they differ (etcd server/etcdserver/api/membership, ValidateClusterAndAssignIDs). The learner
// holds no data yet, so it is removed before a voter is, and added again with the slot that has become free.
func hasYetToValidateMemberList(l state.Member) bool {
	joined := l.Pod != nil && l.Pod.Running && l.Pod.RunningFor >= health.StartingGrace
	return !l.Started && !l.Probe.Answered && !joined
}

// markForRemovalStep returns the step that marks the member's PVC or Pod before the member is removed; the zero value
// if nothing is left to record.
func markForRemovalStep(c *state.Cluster, m state.Member) steps.Retire {
	diverged := m.Volume != nil && (health.IsCorrupt(c, m) || m.HasStaleVoters())
	evidence := diverged || (m.Volume != nil && health.ExitsRepeatedly(c, m))
	recorded := m.Retiring() && (!evidence || m.Volume.Evidence)
	if (m.Volume == nil && m.Pod == nil) || recorded {
		return steps.Retire{}
	}
	r := steps.Retire{Name: m.Name, Volume: m.VolumeName(), Evidence: evidence, Diverged: diverged}
	if c.Ephemeral() && m.Pod != nil {
		r.PodUID = m.Pod.UID
	}
	return r
}

// markExtraVoterStep returns the step to take before a removal that leaves spec.replicas voters, of which one has an
// slot beyond spec.replicas. The step marks that voter as a stand-in, so that it later moves to the free slot.
// The voter may have been added for another reason, before the wanted number was edited. A learner's removal counts
// too: it was to replace a voter that a repair has removed. Nil when there is nothing to record.
func markExtraVoterStep(c *state.Cluster, leaving state.Member) steps.Step {
	voters := c.Voters()
	if len(voters)-state.OneIf(!leaving.Learner) != c.Replicas() {
		return nil
	}
	relocated := leaving.Health == state.Healthy && drift.NeedOf(c, leaving).Treatment == drift.Relocated
	for _, m := range voters {
		hasStorage := m.Volume != nil || (m.Pod != nil && c.Ephemeral())
		if m.ID == leaving.ID || m.Slot < c.Replicas() || m.IsTemporaryExtraVoter() || !hasStorage {
			continue
		}
		r := steps.RecordSurge{Member: m.Name, Volume: m.VolumeName(), ScaledDown: !relocated}
		if c.Ephemeral() {
			r.PodUID = m.Pod.UID
		}
		return r
	}
	return nil
}

// otherTerminatingVoter names another voter whose Pod is being deleted: an eviction that was granted before the PDB was
// raised. A voter on a node that is not ready does not count: its Pod may never be seen to end, and the quorum check
// already counts it as dead.
func otherTerminatingVoter(c *state.Cluster, leaving state.Member) string {
	for _, m := range c.Voters() {
		if m.ID != leaving.ID && m.Pod != nil && m.Pod.Terminating {
			if n, exists := c.Nodes[m.Pod.Node]; (exists && !n.Ready) || nodes.IsDeleted(c, m.Pod.Node) {
				continue
			}
			return m.Name
		}
	}
	return ""
}

// CancelUnwantedRemovals withdraws the record of removals that are no longer wanted. A later rule decides about a
// learner that lacks room.
func CancelUnwantedRemovals(w *planner.Planner, wanted uint64) {
	for _, m := range w.Cluster.Members {
		if !m.Listed || !m.Retiring() || m.ID == wanted || drift.MovingLearnerLacksRoom(w.Cluster, m) {
			continue
		}
		r := steps.Resume{Name: m.Name, Volume: m.VolumeName()}
		if w.Cluster.Ephemeral() && m.Pod != nil {
			r.PodUID = m.Pod.UID
		}
		w.Propose(planner.Membership, r, v1alpha1.ReasonScalingDown, "its removal is no longer needed")
	}
}

// stopsBeforeRemoval reports whether a surplus voter is stopped before it is removed. A member that learns of its own
// removal answers nothing for a second, and then exits without finishing its requests (etcd
// server/etcdserver/server.go, stopWithDelay).
//
// Invariant: all voters are healthy, a majority remains without it, it can start again on its volume, and as many
// failures are tolerated as after its removal. That rules out an even number of voters: 3 of 4 have none to spare.
func stopsBeforeRemoval(c *state.Cluster, m state.Member) bool {
	stopped := health.ProjectQuorum(c, quorum.Stop, m.ID)
	removed := health.ProjectQuorum(c, quorum.Remove, m.ID)
	healthySurplus := !m.Learner && c.VoterCount() > c.Replicas() && c.AllVotersHealthy()
	costsNoTolerance := stopped.Allowed && stopped.FailureTolerance() >= removed.FailureTolerance()
	return healthySurplus && m.Pod.Drains && remedy.SurvivesPodDeletion(c, m) && costsNoTolerance
}
