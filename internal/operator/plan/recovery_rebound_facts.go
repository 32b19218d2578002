package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/state"
)

// A volume is rebound when a backup or migration tool has re-created its PVC on another PersistentVolume. The copy may
// be older than what the member acknowledged, so the member must not vote again under its ID. A minority is replaced
// from the other members. Otherwise the copies are evidence for a recovery, which needs consent.

// beingFilled reports whether a tool may still be writing to a rebound volume: Velero restores files in an init
// container of the restored Pod.
func beingFilled(m state.Member) bool {
	p := m.Pod
	return m.Rebound() && p != nil && !p.Finished && !p.Terminating && p.Initializing
}

// reboundNotice says which members are on rebound volumes.
func reboundNotice(c *state.Cluster, members []string) string {
	if from := c.CopiedFrom(); from != "" {
		return "the data is a copy from namespace " + from + ", and a recovery makes it a separate cluster"
	}
	return "the data of " + abbreviate(members) + " was restored to different PersistentVolumes and may be an older copy"
}

// reboundNames are the survivors on rebound volumes.
func reboundNames(loss state.QuorumLoss) []string {
	var list []string
	for _, s := range loss.Survivors {
		if s.Rebound {
			list = append(list, s.Name)
		}
	}
	return list
}

// agreedTo reports whether spec.recovery is a complete and unused consent to this loss.
func agreedTo(c *state.Cluster, loss state.QuorumLoss) bool {
	consent := c.Object.Spec.Recovery
	return consent != nil && consent.QuorumLossID == loss.ID &&
		!slices.ContainsFunc(loss.Missing, func(m state.Missing) bool {
			return !m.Fenced && !slices.Contains(consent.ConfirmMissing, m.Name)
		}) &&
		!slices.ContainsFunc(c.Recoveries, func(r *state.Recovery) bool { return r.Loss.ID == loss.ID })
}
