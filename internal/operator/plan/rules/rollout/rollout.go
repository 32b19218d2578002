// Package rollout applies changes to running members, one at a time: in place if possible, and otherwise with a
// restart.
package rollout

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures"
)

// ChangeMembers changes one member at a time, in the order of drift.NextVoterToChange. scale.Down removes surplus
// voters first.
func ChangeMembers(w *planner.Planner) {
	c := w.Cluster
	if !c.Etcd.Listed {
		return
	}
	m, changing := drift.NextVoterToChange(c)
	if len(changing) == 0 {
		return
	}
	n, servesUntilRestart := drift.FirstNeededChange(c, m), m.RunsOldImage() && m.Probe.Answered
	switch {
	case c.VoterCount() > c.Replicas():
	case n.Treatment != drift.Relocated && procedures.AwaitsClientReconnects(w, m, quorum.Stop, n):
	case n.Treatment == drift.Patched:
		patchPodImage(w, m, n.Activity, n.Why)
	case n.Treatment == drift.Recreated && n.ChangesPeerURL:
		updatePeerURL(w, m, n.Activity, n.Why)
	case n.Treatment == drift.Recreated && n.Urgent:
		procedures.RestartUrgently(w, m, n.Activity, n.Why)
	case n.Treatment == drift.Recreated:
		procedures.RestartMember(w, m, n.Activity, n.Why)
	case n.RestoresReach && m.Health != state.Healthy && !servesUntilRestart && c.VoterCount() > 1:
		if procedures.MayStop(w, m, quorum.Remove, n.Activity, n.Why) {
			procedures.RemoveMember(w, m, n.Activity, n.Why)
		}
	default:
		procedures.CancelUnwantedRemovals(w, 0) // a relocated member stays until its replacement votes
	}
	w.Report(reasons.Wait(n.Activity, describeRemainingChanges(c, m, changing)).Of(m.Name))
}

// describeRemainingChanges says what is done to the member and why, and which members follow.
func describeRemainingChanges(c *state.Cluster, m state.Member, changing []state.Member) string {
	n, fate := drift.FirstNeededChange(c, m), "will be restarted"
	if n.Treatment == drift.Relocated {
		fate = "will be replaced by a new member"
	}
	message := fmt.Sprintf("%s %s because %s", m.Name, fate, n.Why)
	rest := slices.DeleteFunc(slices.Clone(changing), func(other state.Member) bool { return other.ID == m.ID })
	if len(rest) > 0 {
		message += "; then " + state.Abbreviate(state.Names(rest))
	}
	return message
}

// patchPodImage changes the image of a running Pod, which restarts its container. Invariants: those of
// procedures.RestartMember; the data stays where it is, and the new etcd version is recorded on the volume before that
// version runs.
func patchPodImage(w *planner.Planner, m state.Member, activity, why string) {
	if !procedures.PrepareForRestart(w, m, activity, why) {
		return
	}
	c := member.ClusterFor(w.Cluster, m.Name)
	version, _ := drift.TargetVersion(c, m)
	w.Propose(planner.Membership, procedures.PatchImageStep(c, m, version), activity, why)
}
