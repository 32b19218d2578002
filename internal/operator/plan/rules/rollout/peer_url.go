package rollout

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/trust"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures"
	"github.com/quorate/quorate/internal/operator/steps"
)

// updatePeerURL changes a voter's peer URL to https, after which drift.enablingTLSNeed restarts it. Invariant: the
// cluster can do without the member, as for a restart; it is the only member that cannot be dialed; and there is no
// learner, whose member list would become outdated.
func updatePeerURL(w *planner.Planner, m state.Member, activity, why string) {
	if first := peerURLPrerequisite(w.Cluster, m); first != "" {
		w.Report(reasons.Wait(activity, m.Name+" will be restarted because "+why).Of(m.Name).Then("First, " + first))
		return
	}
	if procedures.PrepareForRestart(w, m, activity, why) {
		step := steps.UpdatePeerURL{Name: m.Name, ID: m.ID, PeerURL: metadata.PeerURL(w.Cluster.Object, m.Slot)}
		w.Propose(planner.Membership, step, activity, why)
	}
}

// peerURLPrerequisite says what must happen before the member's peer URL is changed; empty if nothing must.
func peerURLPrerequisite(c *state.Cluster, m state.Member) string {
	if l := c.Learner(); l != nil {
		return "learner " + l.Name + " must be promoted or removed"
	}
	if m.Health != state.Healthy {
		return "it must be healthy"
	}
	for _, other := range c.Members {
		if trust.AwaitsTLSRestart(other) || trust.HTTPSPeerURLUnrecorded(other) {
			return other.Name + " must finish its change to TLS"
		}
	}
	return ""
}
