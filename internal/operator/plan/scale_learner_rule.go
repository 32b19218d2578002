package plan

import (
	"cmp"
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// learnerInFlight carries a learner to its promotion, or removes it when it is no longer wanted.
func learnerInFlight(w *planner) {
	c, blocked := w.c, w.forbids(membership)
	if c.Etcd.Listed && c.PeerService == nil { // a new member would not be found, nor are its flags known
		w.report(reasons.Wait(v1alpha1.ReasonStartingMember, "the peer Service does not exist yet").Blocking(membership))
		return
	}
	w.countStarvedLearners()
	l := c.Learner()
	if l == nil || !c.Etcd.Listed {
		return
	}
	if why := learnerUnwanted(c, *l); why != "" {
		w.remove(*l, v1alpha1.ReasonScalingDown, why)
		w.report(reasons.Wait(v1alpha1.ReasonScalingDown, "learner "+l.Name+" is being removed because "+why).Of(l.Name).
			Blocking(membership))
		return
	}
	w.resumeUnwanted(0)
	if w.PDB.Promoting = Promotable(c, l.Pod) || justBegan(l.Pod); l.Health == state.Healthy {
		promote(w, *l)
	}
	w.awaitLearner(*l)
	switch {
	case blocked:
	case l.Probe.Answered:
		w.wakeAfter(learnerPoll)
	case l.Pod != nil && l.Pod.Running && l.Pod.RunningFor < time.Minute:
		// No event signals that the leader has sent its snapshot, after which the learner may need a nudge.
		w.wakeAfter(min(max(joinPoll, l.Pod.RunningFor/30), learnerPoll))
	}
}

// joinPoll is the shortest interval at which a learner is checked until it serves. It grows to learnerPoll.
const joinPoll = 100 * time.Millisecond

// learnerUnwanted says why a learner is not wanted; empty when it is.
func learnerUnwanted(c *state.Cluster, l state.Member) string {
	if voters := c.VoterCount(); voters >= goal(c) && !relocatingMemberUnhealthy(c) {
		return fmt.Sprintf("etcd has %s already", state.Count(voters, "voter"))
	}
	if c.Hibernated() && l.Health != state.Healthy {
		return "spec.hibernated is set, and it is not in sync yet"
	}
	if m := voterRejectingJoiners(c); m != nil && l.Health != state.Healthy {
		return m.Name + " must restart before it can accept the learner"
	}
	if why := cmp.Or(otherClass(member.ClusterFor(c, l.Name), l.Volume), strandedByCordon(c, l)); why != "" {
		return why
	}
	if requested(c, l) && l.NeverAnswered() {
		return "its replacement was requested, and it has not joined yet"
	}
	if starved(c, l) && c.Latch.Learners.Targets(metadata.FormatID(l.ID)) {
		return "the leader's snapshot never reached it"
	}
	if needsNewPod(c, l) {
		return "it is not running, and the spec has changed"
	}
	return lost(c, l)
}

// snapshotPatience is how long one snapshot may be on its way without arriving. A dial to a stale address fails sooner.
const snapshotPatience = 10 * time.Second

// starved reports whether a learner, connected to the leader, has waited for its data longer than DNS can explain.
// If its predecessor's node died, the leader can send the snapshot over an idle connection to that node, and waits
// without a timeout (etcd rafthttp/snapshot_sender.go). Only removing the learner cancels that. It holds no data.
func starved(c *state.Cluster, l state.Member) bool {
	lasted := func(since time.Time, least time.Duration) bool { return !since.IsZero() && c.Now.Sub(since) >= least }
	hangs := lasted(l.SnapshotSince, snapshotPatience) && lasted(l.Process.EmptySince, snapshotPatience)
	return l.NeverAnswered() && l.Peer == state.PeerActive && (hangs || lasted(l.Process.EmptySince, staleAddress))
}

// countStarvedLearners records a starved learner, which permits its removal, and starts over once no voter is missing.
//
// Invariant: at most three are replaced in a row. If the cause is a firewall, retrying never helps, and each attempt
// costs two membership changes, a snapshot and a PVC.
func (w *planner) countStarvedLearners() {
	const attempts = 3
	c := w.c
	if !c.Etcd.Listed || c.Latch == nil {
		return
	}
	switch l, b := c.Learner(), c.Latch.Learners; {
	case l == nil && b.Count > 0 && c.VoterCount() >= goal(c):
		w.ensure(steps.RecordLearners{})
	case l != nil && starved(c, *l) && b.Count < attempts:
		if id := metadata.FormatID(l.ID); !b.Targets(id) && b.Allows(c.Now, time.Minute, id) {
			w.ensure(steps.RecordLearners{Backoff: b.Next(c.Now, id)})
		}
	}
}

// awaitLearner says what a new member is waiting for, and what an administrator can do about it.
func (w *planner) awaitLearner(l state.Member) {
	what, do := "is in sync and is being promoted", reasons.NoAction
	if l.Health != state.Healthy {
		what, do = l.Reason, cmp.Or(eventsOf(w.c, l), formerVolumesAdvice(w.c, l))
	}
	if do != reasons.NoAction {
		w.report(reasons.MemberNotStarting.With("learner " + l.Name + " " + what).Of(l.Name).Do(do))
	}
	w.report(reasons.Wait(v1alpha1.ReasonScalingUp, "learner "+l.Name+" "+what).Suggest(do).Blocking(membership))
}

// promote makes a learner in sync a voter, after the PDB protects the larger majority.
func promote(w *planner, l state.Member) {
	c := w.c
	verdict := project(w.c, quorum.Promote, l.ID)
	if !verdict.Allowed {
		w.report(reasons.Wait(v1alpha1.ReasonScalingUp, "learner "+l.Name+" cannot be promoted yet: "+verdict.Reason).
			Of(l.Name).Blocking(membership))
		return
	}
	w.PDB.Promoting = true
	if !pdbProtects(c, protectedMajority(verdict.Voters)) {
		w.report(reasons.Wait(v1alpha1.ReasonScalingUp,
			"learner "+l.Name+" will be promoted once "+announced(protectedMajority(verdict.Voters))).
			Of(l.Name).Blocking(membership))
		return
	}
	w.propose(membership, steps.Promote{Name: l.Name, ID: l.ID, PodUID: l.Pod.UID}, v1alpha1.ReasonScalingUp,
		"it is in sync with the leader")
}

// learnerPod starts a learner that does not run, unless it is about to be removed.
func learnerPod(w *planner) {
	c := w.c
	l := c.Learner()
	if l == nil || !c.Etcd.Listed || learnerUnwanted(c, *l) != "" {
		return
	}
	switch {
	case l.Pod == nil && (c.SlotHeld(l.Slot) || whyCannotStart(c, *l) != ""):
		w.report(reasons.Wait(v1alpha1.ReasonScalingUp, "learner "+l.Name+" cannot start: "+cmp.Or(whyCannotStart(c, *l),
			"an old Pod with the same name still exists")).Of(l.Name).Blocking(membership))
	case l.Pod == nil:
		w.propose(creation, steps.StartMembers{Members: []steps.Launch{launch(c, *l)}}, v1alpha1.ReasonScalingUp,
			"learner "+l.Name+" has no Pod")
	case w.tidyPod(*l, v1alpha1.ReasonScalingUp):
	case !l.Started && !l.Pod.Sealed && l.Pod.InitialCluster != currentList(c):
		w.updateMemberList(*l)
	}
}

// updateMemberList gives a learner the current member list after someone else changed the membership. One that has
// already crashed gets a new Pod, which does not have to wait for the kubelet's back-off.
func (w *planner) updateMemberList(l state.Member) {
	const why = "the member list has changed"
	var step steps.Step = steps.UpdateStart{Member: l.Name, PodUID: l.Pod.UID, Start: start(w.c, l)}
	if p := l.Pod; l.Volume != nil && !p.Running && !p.Terminating && p.LastExit != nil && !l.Probe.Answered {
		step = steps.DeletePod{Name: p.Name, UID: p.UID, Why: why}
	}
	w.propose(creation, step, v1alpha1.ReasonScalingUp, why)
}
