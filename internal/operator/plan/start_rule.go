package plan

import (
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// missingPod starts members that have no Pod, on their volumes. It starts several at once, because they are already
// down.
func missingPod(w *planner) {
	var launches []steps.Launch
	var awaited []state.Member
	for _, m := range w.c.Voters() {
		switch at, message := w.stageOf(m); at {
		case starts:
			launches = append(launches, launch(w.c, m))
		case waits:
			if m.Pod != nil && m.Health != state.Healthy {
				w.tidyPod(m, v1alpha1.ReasonStartingMember)
				w.correctImage(m, v1alpha1.ReasonStartingMember)
			}
			m.Reason = message
			awaited = append(awaited, m)
		case serves, leaves:
		}
	}
	if len(launches) > 0 && !w.dismisses() {
		why := "it has no Pod"
		if len(launches) > 1 {
			why = "they have no Pods"
		}
		w.propose(revival, steps.StartMembers{Members: launches}, v1alpha1.ReasonStartingMember, why)
	}
	w.await(awaited)
}

// stage is how far a voter is on its way to serving clients.
type stage int

const (
	serves stage = iota
	// starts: nothing is in the way of its Pod.
	starts
	// waits for something temporary, or for an administrator.
	waits
	// leaves: it is about to be removed, and not started before.
	leaves
)

// stageOf returns the voter's stage, and what it is waiting for.
func (w *planner) stageOf(m state.Member) (stage, string) {
	switch c, p := w.c, m.Pod; {
	case p != nil && p.Terminating:
		return waits, m.Reason + onNode(c, p.Node)
	case p != nil && m.Health != state.Healthy:
		return waits, m.Reason
	case p != nil && !p.Ready:
		return waits, "is healthy, but not ready for clients yet" + p.HeldUp()
	case p != nil:
		return serves, ""
	case lost(c, m) != "" && (whyCannotStart(c, m) != "" || w.removable(m)):
		return leaves, ""
	case c.SlotHeld(m.Slot):
		return waits, "cannot start until the old Pod with the same name is deleted"
	case whyCannotStart(c, m) != "":
		return waits, "cannot start: " + whyCannotStart(c, m)
	default:
		return starts, ""
	}
}

// await says what the members are waiting for, and what an administrator can do about it.
func (w *planner) await(members []state.Member) {
	if len(members) == 0 {
		return
	}
	p := reasons.Wait(v1alpha1.ReasonStartingMember, state.Summarize(members))
	switch {
	case !slices.ContainsFunc(members, func(m state.Member) bool { return !slownessExplains(m) }):
		p.Reason = v1alpha1.ReasonMemberSlow
	case !slices.ContainsFunc(members, func(m state.Member) bool { return !m.StoppedServing() }):
		p.Reason = v1alpha1.ReasonMemberUnhealthy
	}
	for _, m := range members {
		if isolated(w.c, m) {
			w.report(isolation(w.c, m))
		}
		if grace := MaintenanceGrace(w.c, m); grace > 0 && w.c.Now.Before(m.Pod.Created.Add(grace)) {
			w.waitUntil(m.Pod.Created.Add(grace))
		}
		do := startAdvice(w.c, m)
		if do != reasons.NoAction {
			w.report(reasons.MemberNotStarting.With(m.Name + " " + m.Reason).Of(m.Name).Do(do))
		} else if m.Pod != nil && m.Pod.Terminating {
			do = ifOff(w.c, m.Pod.Node)
		}
		if do != reasons.NoAction && p.Next == "" { // the first member that the user can help stands for all
			p.Message, p.Next = m.Name+" "+m.Reason, do.String()
		}
	}
	w.report(p)
}

// removable reports whether a lost member is about to be removed, so that it need not be started. Any other is: its Pod
// may wait for a node that is yet to come, which an autoscaler adds for a Pod that waits and for nothing else.
func (w *planner) removable(m state.Member) bool {
	return w.c.Etcd.Listed && replaceable(w.c, m) && project(w.c, quorum.Remove, m.ID).Allowed
}

// dismisses reports whether scaling down is about to remove a voter that has no Pod. Creating its Pod may be rejected
// for a long time, for example by a quota, and must not block the removal.
func (w *planner) dismisses() bool {
	voters := w.c.Voters()
	if !w.c.Etcd.Listed || len(voters) <= goal(w.c) || w.forbids(membership) {
		return false
	}
	victim := surplus(w.c, voters)
	return victim.Pod == nil && project(w.c, quorum.Remove, victim.ID).Allowed
}

// correctImage gives the desired image, such as one with the correct digest, to a sole voter that runs the wrong
// release. Every other change waits for its health, which only this can restore.
func (w *planner) correctImage(m state.Member, activity string) {
	c := member.ClusterFor(w.c, m.Name)
	if c.VoterCount() > 1 || !m.Probe.Answered || m.Outlived() || m.Pod.Terminating ||
		state.Release(m.Probe.Version) == state.Release(m.Pod.Version) {
		return
	}
	version, _ := target(c, m)
	if state.Minor(m.Probe.Version) == state.Minor(c.Version()) {
		version = c.Version() // it never left this minor, whatever its Pod was to run
	}
	if patchable(c, m, difference(c, m, version), version) {
		w.propose(creation, patchStep(c, m, version), activity, "it runs a different release than spec.version asks for")
	}
}
