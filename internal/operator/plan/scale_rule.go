package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// scaleUp adds members when more voters are wanted: one at a time, each as a learner first. The rules that start and
// promote it stand before this one (scale_learner_rule.go).
func scaleUp(w *planner) {
	c := w.c
	if voters := c.VoterCount(); c.Etcd.Listed && voters < c.Replicas() {
		w.addLearner(c.FreeSlot(), v1alpha1.ReasonScalingUp, otherSize(c))
	}
}

// addBeforeRelocation adds one voter more than wanted when one must be relocated, which scaleDown then removes.
func addBeforeRelocation(w *planner) {
	c := w.c
	if !c.Etcd.Listed || c.VoterCount() != c.Replicas() || w.step() != nil {
		return
	}
	if relocating := membersToRelocate(c); len(relocating) > 0 {
		m, n := relocating[0], needOf(c, relocating[0])
		if left := podMayFollowIn(c, m); left > 0 {
			w.wakeAfter(left)
			w.report(reasons.Wait(n.activity, m.Name+" will be replaced in a few seconds because "+n.why).Of(m.Name))
			return
		}
		w.addLearner(slotInPlaceOf(c, m), n.activity,
			fmt.Sprintf("%s will be replaced by a new member because %s", m.Name, n.why))
	}
}

// podFollows is how long after a PVC its Pod may still be deleted by the same command or script.
const podFollows = 10 * time.Second

// podMayFollowIn is how much longer to wait for that. Without its Pod the member is replaced in its own slot, which
// copies the data once; a relocation copies it twice. A large clock skew relative to Kubernetes causes no wait.
func podMayFollowIn(c *state.Cluster, m state.Member) time.Duration {
	if m.Volume == nil || !m.Volume.Terminating || c.VoterCount() == 1 {
		return 0
	}
	if age := c.Now.Sub(m.Volume.Deleted); age.Abs() < podFollows {
		return podFollows - age
	}
	return 0
}

// slotInPlaceOf is the slot of the member that is added for a relocated one. One that leaves the surge slot goes back
// to a slot that was left.
func slotInPlaceOf(c *state.Cluster, m state.Member) int {
	if slot, vacant := vacancy(c); vacant && inSurgeSlot(c, m) {
		return slot
	}
	return c.FreeSlot()
}

// scaleDown removes excess voters, one at a time.
func scaleDown(w *planner) {
	c := w.c
	if !c.Etcd.Listed {
		return
	}
	voters := c.Voters()
	if len(voters) <= c.Replicas() {
		w.resumeUnwanted(0)
		return
	}
	if leaving := membersToRelocate(c); len(leaving) > 0 && !inSurgeSlot(c, leaving[0]) && len(voters) == goal(c) {
		w.resumeUnwanted(leaving[0].ID)
		w.removeRelocated(leaving[0])
		return
	}
	why := otherSize(c)
	if i := slices.IndexFunc(voters, func(m state.Member) bool { return followsOtherLeader(c, m) }); i >= 0 {
		w.report(reasons.Wait(v1alpha1.ReasonScalingDown, why).Then(voters[i].Name + " is not following the leader yet").
			Blocking(membership))
		w.wakeAfter(learnerPoll)
		return
	}
	victim := surplus(c, voters)
	if left := arriving(c, victim); left > 0 && w.mayLinger(victim) {
		w.report(reasons.Wait(v1alpha1.ReasonScalingDown, why).Then(victim.Name + " is starting").Blocking(membership))
		w.wakeAfter(left)
		return
	}
	w.resumeUnwanted(victim.ID)
	w.remove(victim, v1alpha1.ReasonScalingDown, why)
	if w.step() == nil && !w.waitsFor(v1alpha1.ReasonScalingDown) {
		w.report(reasons.Wait(v1alpha1.ReasonScalingDown, why).Then("This is the next step"))
	}
}

// followsOtherLeader reports whether a serving voter names a different leader than the others. It will soon either
// learn of the new leader or stop being ready. Removing it would be wrong in the first case, and removing another in
// the second.
func followsOtherLeader(c *state.Cluster, m state.Member) bool {
	known := c.Etcd.Leader != 0
	return known && m.Pod != nil && m.Pod.Ready && !m.Pod.Terminating && c.Answers(m) && m.Probe.Leader != c.Etcd.Leader
}

// mayLinger reports whether the voter could be removed now, but that no more failures would be tolerated without it.
func (w *planner) mayLinger(m state.Member) bool {
	without := project(w.c, quorum.Remove, m.ID)
	return without.Allowed && without.FailureTolerance() <= project(w.c, quorum.None, 0).FailureTolerance()
}

// removeRelocated removes the voter that is being relocated, now that there is one more than desired. Invariant: all
// others are proven healthy and ready, and none of them is leaving.
func (w *planner) removeRelocated(m state.Member) {
	if n := needOf(w.c, m); w.mayStop(m, quorum.Remove, n.activity, n.why) && !w.awaitsClients(m, quorum.Remove, n) {
		w.remove(m, n.activity, n.why)
	}
}
