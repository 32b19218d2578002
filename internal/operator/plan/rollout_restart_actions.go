package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// restart stops a voter, which is then started again on its volume by another rule. Invariant: a proven-healthy
// majority stays without it (of a single member nothing can); no other member is stopped or is about to be; the data is
// on the volume; the others will accept it.
func (w *planner) restart(m state.Member, activity, why string) {
	if !w.mayInterrupt(m, activity, why) {
		return
	}
	step := steps.DeletePod{Name: m.Name, UID: m.Pod.UID, Why: why}
	if version, _ := target(member.ClusterFor(w.c, m.Name), m); m.Volume != nil && m.Volume.Version != version {
		step.Volume, step.Version = m.Volume.Name, version
	}
	w.propose(membership, step, activity, why)
}

// patchPod changes the image of a running Pod, which restarts its container. Invariants: as for restart; the data stays
// where it is, and its record names the version before it runs.
func (w *planner) patchPod(m state.Member, activity, why string) {
	if !w.mayInterrupt(m, activity, why) {
		return
	}
	c := member.ClusterFor(w.c, m.Name)
	version, _ := target(c, m)
	w.propose(membership, patchStep(c, m, version), activity, why)
}

// mayInterrupt reports whether a voter may be stopped now to start again: it is permitted, announced to Kubernetes, and
// the member does not lead. What is missing is proposed or waited for.
func (w *planner) mayInterrupt(m state.Member, activity, why string) bool {
	c := w.c
	if !w.mayStop(m, quorum.Stop, activity, why) {
		return false
	}
	recorded := templateNeed(rolloutTarget(c, m), m).how == untouched || w.makeCanary(m, activity)
	if missing := w.awaitLinks(m.ID, activity); missing != "" {
		w.report(reasons.Wait(activity, m.Name+" will be restarted because "+why).Of(m.Name).Then("First, " + missing))
		return false
	}
	w.PDB.ProtectAll = true
	if voters := c.VoterCount(); voters > 1 && !pdbProtects(c, voters) {
		w.report(reasons.Wait(activity, m.Name+" will be restarted because "+why).Of(m.Name).
			Then("This continues once " + announced(voters)).Blocking(membership))
		return false
	}
	if transfersLeadership(c, m) {
		w.transferLeadership(m, activity, "restarted")
		return false
	}
	return recorded
}

// fates are what becomes of a member that may be stopped, by the kind of the change.
var fates = map[quorum.Kind]string{quorum.Stop: "restarted", quorum.Remove: "replaced"}

// mayStop reports whether the operator may stop a member voluntarily: all others are healthy, ready and not about to
// stop. A later rule may have to do what it waits for, such as adding or removing another member, so it forbids
// nothing.
func (w *planner) mayStop(m state.Member, kind quorum.Kind, activity, why string) bool {
	c := w.c
	if m.Pod != nil && m.Pod.Terminating || w.forbids(membership) {
		return false
	}
	wait := func(first string) bool {
		w.report(reasons.Wait(activity, fmt.Sprintf("%s will be %s because %s", m.Name, fates[kind], why)).
			Of(m.Name).Then(first))
		return false
	}
	if kind == quorum.Stop {
		if problem := returnProblem(c, m); problem != "" {
			if do := replacementAdvice(c, m); do != reasons.NoAction {
				w.report(reasons.MemberNotStarting.With(m.Name + " cannot be restarted: " + problem).Do(do))
			}
			return wait("It would not start again: " + problem)
		}
	}
	if w.waitsFor(reasons.HashesDiffer.Reason) {
		return wait("It would not start next to a peer with different data")
	}
	if c.VoterCount() < c.Replicas() && !quotaReached(c) && !rejectsJoiners(c, m) {
		return wait("A voter must be added first")
	}
	for _, other := range c.Voters() {
		if other.ID != m.ID && !takesClients(other) {
			w.meanwhile(m, activity, fates[kind])
			return wait(other.Name + " must be healthy and ready first")
		}
	}
	if verdict := project(w.c, kind, m.ID); !verdict.Allowed && c.VoterCount() > 1 {
		return wait("This must wait: " + verdict.Reason)
	}
	if name := memberRejectingReturn(c, m); name != "" {
		return wait(name + " would not accept it, because it trusts only a CA that no longer has valid certificates")
	}
	return true
}

func takesClients(m state.Member) bool {
	return m.Health == state.Healthy && m.Pod != nil && m.Pod.Ready && !m.Pod.Terminating && !m.Pod.Withdrawn
}

// awaitsClients reports whether a rollout must wait before it stops the member, because another one has not been ready
// for spec.minReadySeconds. Services and clients learn late that a member is back, so a faster rollout can cut a client
// off from all members although etcd keeps its quorum. Stopping a member that serves no clients never waits for this.
func (w *planner) awaitsClients(m state.Member, kind quorum.Kind, n need) bool {
	c := w.c
	var newest *state.Member
	for _, voter := range c.Voters() {
		if voter.Health != state.Healthy || !voter.Pod.Ready {
			return false // mayStop decides
		}
		if voter.ID != m.ID && (newest == nil || servingSince(voter).After(servingSince(*newest))) {
			newest = &voter
		}
	}
	if newest == nil || w.forbids(membership) {
		return false
	}
	until := servingSince(*newest).Add(c.MinReady())
	if !until.After(c.Now) {
		return false
	}
	w.waitUntil(until)
	w.PDB.ProtectAll = w.PDB.ProtectAll || c.MinReady() <= pdbLead // a longer wait must not block drains
	w.report(reasons.Wait(n.activity, fmt.Sprintf("%s will be %s because %s", m.Name, fates[kind], n.why)).Of(m.Name).
		Then(fmt.Sprintf("First, clients get %s to reconnect to %s (spec.minReadySeconds)", c.MinReady(), newest.Name)))
	return true
}

// meanwhile does what it can while the previously restarted member, which is serving again, becomes ready for clients.
// It raises the PDB for the next stop, so that the disruption controller has seen it in time, and transfers leadership.
// A member that takes longer may be evicted, so that it does not block a drain.
func (w *planner) meanwhile(m state.Member, activity, fate string) {
	c, left := w.c, pdbLead
	for _, other := range c.Voters() {
		switch {
		case other.ID == m.ID:
		case other.Health != state.Healthy:
			return
		case !other.Pod.Ready:
			left = min(left, pdbLead-other.Pod.RunningFor)
		}
	}
	if left <= 0 {
		return
	}
	w.PDB.ProtectAll = true
	w.wakeAfter(left)
	if transfersLeadership(c, m) {
		w.transferLeadership(m, activity, fate)
	}
}
