package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// quotaReached reports whether an alarm stands until which nobody is added: what mends it cannot wait for more voters.
func quotaReached(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Etcd.Alarms, func(a state.Alarm) bool { return a.Means().QuotaReached })
}

// wantedQuota is the quota that the spec asks for, or that follows from the volumes.
func wantedQuota(c *state.Cluster) int64 { return resources.QuotaBackendBytes(c.Object, quotaSize(c)) }

// quotaToGive is the quota that a member is started with, in bytes: the spec's, unless that is held back. Then it is
// what the volumes have, or what the others run with. A quota that follows from the volumes is never held back.
func quotaToGive(c *state.Cluster) int64 {
	quota := wantedQuota(c)
	if resources.DerivesQuota(c.Object) && !c.Ephemeral() {
		return quota
	}
	if quotaAheadOfVolumes(c, quota) {
		return quotaSize(c)
	}
	given := quota
	if len(crowding(c, quota)) > 0 {
		for _, m := range c.Members {
			given = max(given, m.Quota())
		}
	}
	return given
}

// quotaAheadOfVolumes reports whether the volumes are too small for the quota that the spec names.
func quotaAheadOfVolumes(c *state.Cluster, quota int64) bool {
	return !c.Ephemeral() && !resources.DerivesQuota(c.Object) && quota > quotaSize(c)
}

// crowding are the members whose database file takes too much of the quota, or that run and do not tell. One that has
// that quota already holds nothing back: the file of a new member, written from the log, may be larger than all others.
func crowding(c *state.Cluster, quota int64) []state.Member {
	return membersThat(c, func(m state.Member) bool {
		if m.Quota() == quota {
			return false
		}
		silent := m.Pod != nil && m.Pod.Running && !m.Probe.Answered
		return silent || m.Probe.Answered && percent(m.Probe.DBSize, quota) >= highPercent
	})
}
