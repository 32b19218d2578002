// Package procedures has the sequences that several rules share, such as restarting or removing a member and
// transferring leadership. Each checks its own invariants, and proposes its next step or reports what it waits for.
package procedures

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/leadership"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/plan/facts/trust"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// RestartMember stops a voter, which is then started again on its volume by another rule. Invariant: a majority that is
// known to be healthy remains (except in a single-member cluster); no other member is stopped or is about to be; the
// data is on the volume; the other members will accept the restarted member.
func RestartMember(w *planner.Planner, m state.Member, activity, why string) {
	if PrepareForRestart(w, m, activity, why) {
		w.Propose(planner.Membership, restartStep(w, m, why), activity, why)
	}
}

// RestartUrgently is RestartMember for a restart that no one asked for, but without which writes or connections stop.
func RestartUrgently(w *planner.Planner, m state.Member, activity, why string) {
	if PrepareForRestart(w, m, activity, why) {
		w.Propose(planner.Membership, restartStep(w, m, why), activity, WithPlacementWarning(w, m, why))
	}
}

func restartStep(w *planner.Planner, m state.Member, why string) steps.DeletePod {
	step := steps.DeletePod{Name: m.Name, UID: m.Pod.UID, Why: why}
	version, _ := drift.TargetVersion(member.ClusterFor(w.Cluster, m.Name), m)
	if m.Volume != nil && m.Volume.Version != version {
		step.Volume, step.Version = m.Volume.Name, version
	}
	return step
}

// PrepareForRestart reports whether a voter may be stopped now for a restart: MayStop allows it, the PDB protects all
// voters, the member does not lead, and no pending learner could take its place on the node. If a condition is not met,
// PrepareForRestart proposes the step that meets it, or reports the wait.
func PrepareForRestart(w *planner.Planner, m state.Member, activity, why string) bool {
	c := w.Cluster
	if !MayStop(w, m, quorum.Stop, activity, why) {
		return false
	}
	recorded := drift.TemplateNeed(templates.WithRolloutSpec(c, m), m).Treatment == drift.Untouched ||
		MayChangeOrMakeCanary(w, m, activity)
	if missing := AwaitFollowerConnections(w, m.ID, activity); missing != "" {
		w.Report(reasons.Wait(activity, m.Name+" will be restarted because "+why).Of(m.Name).Then("First, " + missing))
		return false
	}
	w.PDB.ProtectAll = true
	if l := c.Learner(); l != nil && drift.MovingLearnerAwaitsNode(c, *l) { // scale.MoveBack removes it
		w.Report(reasons.Wait(activity, m.Name+" will be restarted because "+why).Of(m.Name).
			Then("First, learner " + l.Name + " is removed, so that it cannot take the room of " + m.Name))
		return false
	}
	if voters := c.VoterCount(); voters > 1 && !PDBProtects(c, voters) {
		w.Report(reasons.Wait(activity, m.Name+" will be restarted because "+why).Of(m.Name).
			Then("This continues once " + PDBObservedText(voters)).Blocking(planner.Membership))
		return false
	}
	if leadership.CanTransfer(c, m) {
		TransferLeadership(w, m, activity, "restarted")
		return false
	}
	return recorded
}

// stopVerbs say in messages what happens to a member that is stopped, by the kind of the change.
var stopVerbs = map[quorum.Kind]string{quorum.Stop: "restarted", quorum.Remove: "replaced"}

// MayStop reports whether the operator may stop a member voluntarily: all others are healthy, ready and not about to
// stop. A later rule may have to do what MayStop waits for, such as adding or removing another member, so MayStop
// forbids nothing.
func MayStop(w *planner.Planner, m state.Member, kind quorum.Kind, activity, why string) bool {
	c := w.Cluster
	if (m.Pod != nil && m.Pod.Terminating) || w.Forbids(planner.Membership) {
		return false
	}
	wait := func(first string) bool {
		w.Report(reasons.Wait(activity, fmt.Sprintf("%s will be %s because %s", m.Name, stopVerbs[kind], why)).
			Of(m.Name).Then(first))
		return false
	}
	if kind == quorum.Stop {
		if problem := remedy.WhyWouldNotReturn(c, m); problem != "" {
			if do := remedy.ReplacementAdvice(c, m); do != reasons.NoAction {
				w.Report(reasons.MemberNotStarting.With(m.Name + " cannot be restarted: " + problem).Do(do))
			}
			return wait("It would not start again: " + problem)
		}
	}
	if w.WaitsFor(reasons.HashesDiffer.Reason) {
		return wait("It would not start next to a peer with different data")
	}
	if c.VoterCount() < c.Replicas() && !sizing.QuotaReached(c) && !trust.RejectsNewMembers(c, m) {
		return wait("A voter must be added first")
	}
	for _, other := range c.Voters() {
		if other.ID != m.ID && !takesClients(other) {
			prepareNextStop(w, m, activity, stopVerbs[kind])
			return wait(other.Name + " must be healthy and ready first")
		}
	}
	if verdict := health.ProjectQuorum(c, kind, m.ID); !verdict.Allowed && c.VoterCount() > 1 {
		return wait("This must wait: " + verdict.Reason)
	}
	if name := peerRejectingAfterRestart(c, m); name != "" {
		return wait(name + " would not accept it, because it trusts only a CA that no longer has valid certificates")
	}
	return true
}

func takesClients(m state.Member) bool {
	return m.Health == state.Healthy && m.Pod != nil && m.Pod.Ready && !m.Pod.Terminating && !m.Pod.Withdrawn
}

// AwaitsClientReconnects reports whether a rollout must wait before it stops the member, because another member has not
// been ready for spec.minReadySeconds. Services and clients learn late that a member is back, so a faster rollout can
// cut a client off from all members although etcd keeps its quorum. Stopping a member that serves no clients never
// waits for this.
func AwaitsClientReconnects(w *planner.Planner, m state.Member, kind quorum.Kind, n drift.Need) bool {
	c := w.Cluster
	var newest *state.Member
	for _, voter := range c.Voters() {
		if voter.Health != state.Healthy || !voter.Pod.Ready {
			return false // MayStop decides
		}
		if voter.ID != m.ID && (newest == nil || servingSince(voter).After(servingSince(*newest))) {
			newest = &voter
		}
	}
	if newest == nil || w.Forbids(planner.Membership) {
		return false
	}
	until := servingSince(*newest).Add(c.MinReadyDuration())
	if !until.After(c.Now) {
		return false
	}
	w.WaitUntil(until)
	w.PDB.ProtectAll = w.PDB.ProtectAll || c.MinReadyDuration() <= PDBLeadTime // a longer wait must not block drains
	w.Report(reasons.Wait(n.Activity, fmt.Sprintf("%s will be %s because %s", m.Name, stopVerbs[kind], n.Why)).Of(m.Name).
		Then(fmt.Sprintf("First, clients get %s to reconnect to %s (spec.minReadySeconds)",
			c.MinReadyDuration(), newest.Name)))
	return true
}

// prepareNextStop does what it can while the previously restarted member, which is serving again, becomes ready for
// clients. It raises the PDB for the next stop, so that the disruption controller has seen it in time, and transfers
// leadership. A member that takes longer may be evicted, so that it does not block a drain.
func prepareNextStop(w *planner.Planner, m state.Member, activity, fate string) {
	c, left := w.Cluster, PDBLeadTime
	for _, other := range c.Voters() {
		switch {
		case other.ID == m.ID:
		case other.Health != state.Healthy:
			return
		case !other.Pod.Ready:
			left = min(left, PDBLeadTime-other.Pod.RunningFor)
		}
	}
	if left <= 0 {
		return
	}
	w.PDB.ProtectAll = true
	w.WakeAfter(left)
	if leadership.CanTransfer(c, m) {
		TransferLeadership(w, m, activity, fate)
	}
}

// servingSince is when a ready member last began to take clients.
func servingSince(m state.Member) time.Time {
	return slices.MaxFunc([]time.Time{m.Pod.ReadySince, m.Defragmentation.Ended}, time.Time.Compare)
}

// RestartAndAnnotatePVC deletes the Pod of a member for which PrepareForRestart is true, and records the restart in an
// annotation of its PVC.
func RestartAndAnnotatePVC(w *planner.Planner, m state.Member, n drift.Need, annotation string) {
	record := steps.RestartRecord{Volume: m.Volume.Name, Annotation: annotation}
	w.Propose(planner.Membership, steps.DeletePod{Name: m.Name, UID: m.Pod.UID, Why: n.Why, Record: record},
		n.Activity, n.Why)
}

// acceptsRestartedPeer reports whether the process in the Pod accepts the peer certificate of a member that starts now.
func acceptsRestartedPeer(c *state.Cluster, p state.Pod) bool {
	return c.TLS == nil ||
		(trust.TrustsIssuer(c.TLS, p, state.PeerCertificate) && !trust.ExpiredUntilCARotation(c, state.PeerCertificate))
}

// peerRejectingAfterRestart names another member that would reject the peer certificate of m after a restart of m.
func peerRejectingAfterRestart(c *state.Cluster, m state.Member) string {
	for _, other := range c.Members {
		if other.ID != m.ID && other.Pod != nil && !acceptsRestartedPeer(c, *other.Pod) {
			return other.Name
		}
	}
	return ""
}
