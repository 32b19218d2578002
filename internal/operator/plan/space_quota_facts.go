package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// quotaReached reports whether a NOSPACE alarm is active. No member is added during it, so the fix cannot wait for more
// voters.
func quotaReached(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Etcd.Alarms, func(a state.Alarm) bool { return a.Means().QuotaReached })
}

// wantedQuota is the quota that the spec asks for, or that follows from the volumes.
func wantedQuota(c *state.Cluster) int64 { return member.QuotaBackendBytes(c.Object, quotaSize(c)) }

// quotaToGive is the quota, in bytes, that a member starts with: the spec's, unless that is on hold. Then it is the
// size of the volumes, or the quota that the others run with. A quota derived from the volumes is never on hold.
func quotaToGive(c *state.Cluster) int64 {
	quota := wantedQuota(c)
	if member.DerivesQuota(c.Object) && !c.Ephemeral() {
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
	return !c.Ephemeral() && !member.DerivesQuota(c.Object) && quota > quotaSize(c)
}

// crowding are the members whose database file uses too much of the quota, or that are running but do not report their
// size. One that already has this quota blocks nothing: a new member's file, written from the log, may be larger than
// all others.
func crowding(c *state.Cluster, quota int64) []state.Member {
	return c.MembersWith(func(m state.Member) bool {
		if m.Quota() == quota {
			return false
		}
		silent := m.Pod != nil && m.Pod.Running && !m.Probe.Answered
		return silent || m.Probe.Answered && percent(m.Probe.DBSize, quota) >= highPercent
	})
}

// spaceAction lists these ways to make room and those to a larger quota, with the commands that they need.
func spaceAction(c *state.Cluster, todo []reasons.Action) reasons.Action {
	name := c.Object.Name + " -n " + c.Object.Namespace
	return reasons.FindWhatFillsDatabase.With(reasons.Either(append(todo, largerQuota(c)...)...), name)
}

// largerQuota is the advice for getting a larger quota; nil if that would lose the members' data.
func largerQuota(c *state.Cluster) []reasons.Action {
	const anySize = 1 << 60
	switch {
	case c.Ephemeral():
		return nil
	case !member.DerivesQuota(c.Object):
		return []reasons.Action{reasons.RaiseDatabaseQuota}
	case member.QuotaBackendBytes(c.Object, anySize) <= wantedQuota(c): // more does not follow from any volume
		return []reasons.Action{reasons.SetDatabaseQuota.With(state.FormatBytes(wantedQuota(c)))}
	case maxSize(c) > 0:
		return []reasons.Action{reasons.RaiseMaxSize}
	default:
		return []reasons.Action{largerVolumes(c), reasons.SetMaxSize}
	}
}

// almostFull reports whether the data is near the quota, and no quota with enough room is on its way.
func almostFull(c *state.Cluster) bool {
	size := presentSize(c)
	coming := member.QuotaBackendBytes(c.Object, max(size, dueGrowth(c, size).to))
	return slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return c.AlmostFull(m) && (coming <= m.Quota() || percent(m.Probe.DBSizeInUse, coming) >= state.AlmostFullPercent)
	})
}
