// Package sizing computes the size of the volumes and the database quota that members get.
package sizing

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// QuotaReached reports whether a NOSPACE alarm is active. No member is added during it, so the fix cannot wait for more
// voters.
func QuotaReached(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Etcd.Alarms, func(a state.Alarm) bool { return a.Meaning().QuotaReached })
}

// WantedQuota is the quota that the spec asks for, or that follows from the volumes.
func WantedQuota(c *state.Cluster) int64 {
	return member.QuotaBackendBytes(c.Object, SmallestVolumeSize(c))
}

// StartingQuota is the quota, in bytes, that a member starts with: the spec's, unless that quota is on hold. If it
// exceeds the volumes, the result is the size of the smallest volume. If a database is too large for it, the result is
// the quota that the members run with. A quota derived from the volumes is never on hold.
func StartingQuota(c *state.Cluster) int64 {
	quota := WantedQuota(c)
	if member.DerivesQuota(c.Object) && !c.Ephemeral() {
		return quota
	}
	if QuotaExceedsVolumes(c, quota) {
		return SmallestVolumeSize(c)
	}
	given := quota
	if len(MembersTooLargeForQuota(c, quota)) > 0 {
		for _, m := range c.Members {
			given = max(given, m.Quota())
		}
	}
	return given
}

// QuotaExceedsVolumes reports whether the volumes are too small for the quota that the spec names.
func QuotaExceedsVolumes(c *state.Cluster, quota int64) bool {
	return !c.Ephemeral() && !member.DerivesQuota(c.Object) && quota > SmallestVolumeSize(c)
}

// MembersTooLargeForQuota are the members whose database file uses too much of the quota, or that are running but do
// not report their size. A member that already has this quota blocks nothing: a new member's file, written from the
// log, may be larger than all others.
func MembersTooLargeForQuota(c *state.Cluster, quota int64) []state.Member {
	return c.MembersWith(func(m state.Member) bool {
		if m.Quota() == quota {
			return false
		}
		silent := m.Pod != nil && m.Pod.Running && !m.Probe.Answered
		return silent || (m.Probe.Answered && state.Percent(m.Probe.DBSize, quota) >= HighPercent)
	})
}
