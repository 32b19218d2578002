package scale

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// MoveBack closes a gap in the member names that a scale-down has left, such as demo-0, demo-1 and demo-4. It adds a
// member with the missing slot, and Down then removes the highest one. Without room for the new member it only
// reports a notice, so the cluster is Ready.
//
// Invariant: the new learner is not pending while the operator restarts a voter, whose node or quota it would take.
func MoveBack(w *planner.Planner) {
	c := w.Cluster
	if !drift.MovesToLowerSlot(c) {
		return
	}
	switch l := c.Learner(); {
	case l == nil:
		addLearnerAtVacantSlot(w)
	case l.Pod == nil:
		requestExtraMemberDryRun(w, *l)
	case !drift.MovingLearnerLacksRoom(c, *l):
	case isRestartOrUpgradePending(w):
		removeLearner(w, *l, "it has no node, and the voters must be changed first")
	default:
		p := missingEndpointsProblem(c, l.Name+" "+l.Reason)
		if cause := c.Problem(*l); cause != nil && cause.Reason == reasons.NoFreeVolume.Reason {
			p = p.Do(p.Advice().And(cause.Advice())) // it names the volumes that the removed members have released
		}
		w.Report(p)
	}
}

// addLearnerAtVacantSlot adds a learner with the slot that a scale-down has left unused, unless Kubernetes would
// refuse its Pod or its PVC.
func addLearnerAtVacantSlot(w *planner.Planner) {
	c := w.Cluster
	slot, _ := drift.LowestFreeSlot(c)
	// Any ID will do for the dry run, because etcd has not assigned one yet.
	joiner := state.Member{Slot: slot, Name: metadata.MemberName(c.Object.Name, slot), ID: 1, Learner: true}
	want := "a member will move to the name " + joiner.Name + ", which the scale-down has left unused"
	switch {
	case w.Step() != nil, w.Forbids(planner.Membership), namesOfStoppedVoters(c) != "", isRestartOrUpgradePending(w):
		if w.Idle() {
			w.Report(reasons.Wait(v1alpha1.ReasonMovingMember, want).Then("The voters must be changed first"))
		}
	case c.ExtraMemberDryRun == nil:
		requestExtraMemberDryRun(w, joiner)
	case c.ExtraMemberDryRun.Refuses():
		w.Report(missingEndpointsProblem(c, c.ExtraMemberDryRun.Refusal))
	default:
		addLearner(w, slot, v1alpha1.ReasonMovingMember, want)
	}
}

func requestExtraMemberDryRun(w *planner.Planner, m state.Member) {
	if w.Cluster.ExtraMemberDryRun == nil {
		w.Signals.Needs.ExtraMember = new(launch.Prepare(w.Cluster, m))
	}
}

// isRestartOrUpgradePending reports whether a voter is about to be restarted, or the minor version is changing, which
// no learner may be part of. A rollout that cannot continue does not count, because it may wait for days.
func isRestartOrUpgradePending(w *planner.Planner) bool {
	c := w.Cluster
	next, changing := drift.NextVoterToChange(c)
	rollsOut := len(changing) > 0 && remedy.WhyWouldNotReturn(c, next) == ""
	wantsMinor := w.WaitsFor(v1alpha1.ReasonUpgrading) || w.WaitsFor(v1alpha1.ReasonDowngrading)
	changesMinor := (wantsMinor && !slices.ContainsFunc(c.Members, state.Member.IsBlockedByMaxSkew)) ||
		releases.Minor(c.Latch.Version) != releases.Minor(versions.LowestRunning(c))
	return w.PDB.ProtectAll || rollsOut || changesMinor
}

// whyGapFillingLearnerMustLeave says why the learner that MoveBack added must be removed before anything else; empty if
// it need not.
//
// Invariant: a voter that has stopped, for any reason, gets its room back.
func whyGapFillingLearnerMustLeave(c *state.Cluster, l state.Member) string {
	if down := namesOfStoppedVoters(c); down != "" && l.Health != state.Healthy {
		return "it could take the room of " + down
	}
	if l.Pod == nil && c.ExtraMemberDryRun.Refuses() {
		return "Kubernetes refuses its Pod or its PVC"
	}
	return ""
}

// namesOfStoppedVoters names the voters that may need a new Pod, or are waiting for a node. A voter that the spread
// constraints allow on no node (IsBlockedByMaxSkew) does not count, because it gets no node before the learner does.
func namesOfStoppedVoters(c *state.Cluster) string {
	return state.JoinNames(slices.DeleteFunc(c.Voters(), func(m state.Member) bool {
		return m.IsBlockedByMaxSkew() || (m.Pod != nil && m.Pod.Running && !m.Pod.Terminating && !m.Process.Hung())
	}))
}

// missingEndpointsProblem returns the problem that some member names below spec.replicas have no voter since a
// scale-down. The obstacle says why no member can be added.
func missingEndpointsProblem(c *state.Cluster, obstacle string) reasons.Problem {
	var missing []string
	for slot := range c.Replicas() {
		if !slices.ContainsFunc(c.Voters(), func(m state.Member) bool { return m.Slot == slot }) {
			missing = append(missing, metadata.MemberName(c.Object.Name, slot))
		}
	}
	what := "no member serves " + strings.Join(missing, " or ")
	if health.OnlyMemberHasStandIn(c) {
		what = state.JoinNames(c.Voters()) + " serves in place of " + missing[0]
	}
	return reasons.EndpointsMissing.With(what + " since the scale-down, because there is no room for a new one: " +
		state.Truncate(obstacle, state.MaxMessage/2)).About(strings.Join(missing, ", "))
}
