package certificates

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures"
	"github.com/quorate/quorate/internal/operator/steps"
)

// RestartUntrusting restarts members that trust none of the published certificates, only a CA that has expired or whose
// key and certificates were lost. Invariant: their data is on their volumes, they can restart, and either the cluster
// has no quorum, so that stopping them costs nothing, or only the operator cannot reach them and all others are ready.
// The operator may only seem locked out while renewed certificates are propagating, so it waits for that.
func RestartUntrusting(w *planner.Planner) {
	c := w.Cluster
	if c.TLS == nil || c.Ephemeral() || !c.TLS.Usable() {
		return
	}
	for _, side := range []state.Side{state.PeerSide, state.ClientSide} {
		a := c.TLS.CA(side)
		if !a.Recorded || len(secretsIssuedByOtherCA(c, side, a)) > 0 {
			continue
		}
		for _, m := range c.Members {
			switch {
			case m.Pod == nil || m.Pod.Terminating || launch.WhyCannotStart(c, m) != "" ||
				c.TLS.PodTrusts(*m.Pod, side, a.Signer):
			case !m.Pod.HasCertificates(), c.Etcd.Serving && !c.TLS.KnowsTrustedCAs(*m.Pod):
			case (c.Etcd.Serving || (health.MajorityReady(c) && anyMemberServesOldCertificate(c))) &&
				(side == state.PeerSide || m.Health != state.Unknown || !areOtherVotersReady(c, m)):
			default:
				why := fmt.Sprintf("it trusts only a %s CA that no longer has valid certificates", side)
				w.Propose(planner.Creation, steps.DeletePod{Name: m.Name, UID: m.Pod.UID,
					Why: "it trusts none of the current certificates"},
					v1alpha1.ReasonRotatingCA, procedures.WithPlacementWarning(w, m, why))
			}
		}
	}
}

// anyMemberServesOldCertificate reports whether a ready member serves a certificate other than the published one. The
// kubelet delivers the new one within two minutes.
func anyMemberServesOldCertificate(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return m.Pod != nil && m.Pod.Ready && !m.Pod.Terminating && !c.TLS.ServesCurrentCertificates(m)
	})
}

// areOtherVotersReady reports whether the Pods of all other voters are ready. The kubelet's probe needs no certificate,
// so it works while the operator is locked out.
func areOtherVotersReady(c *state.Cluster, m state.Member) bool {
	return !slices.ContainsFunc(c.Members, func(other state.Member) bool {
		return other.ID != m.ID && !other.Learner && (other.Pod == nil || !other.Pod.Ready || other.Pod.Terminating)
	})
}
