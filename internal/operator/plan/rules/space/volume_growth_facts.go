package space

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
)

// largerVolumesAdvice is the advice for getting larger volumes. storage.size only has an effect above their current
// size.
func largerVolumesAdvice(c *state.Cluster) reasons.Action {
	advice := reasons.RaiseSize
	if limit := volumes.MaxSize(c); limit > 0 && limit <= sizing.CommonVolumeSize(c) {
		advice = reasons.RaiseMaxSizeAndSize
	}
	if present := sizing.CommonVolumeSize(c); present > volumes.SpecSize(c) {
		advice = reasons.BeyondSize.With(advice, state.FormatBytes(present))
	}
	return advice
}

// volumeExpansion is an automatic expansion of the volumes. None is due if why is empty.
type volumeExpansion struct {
	to   int64
	why  string
	full bool
	// stuck means that volumes.MaxSize does not permit what would be needed, or that growth would not help.
	stuck bool
}

// neededExpansion returns the expansion that the volumes need beyond size, which all of them have or are about to get.
func neededExpansion(c *state.Cluster, size int64) volumeExpansion {
	g, limit := volumeExpansion{to: size}, volumes.MaxSize(c)
	quota := func(size int64) int64 { return member.QuotaBackendBytes(c.Object, size) }
	for _, m := range c.Members {
		switch p := m.Probe; {
		case m.Volume == nil:
		case sizing.StoppedByFullVolume(m):
			g.why, g.full, g.to = m.Name+" stopped because its volume is full", true, max(g.to, sizing.NextSize(size))
		case p.Answered && member.DerivesQuota(c.Object) && state.Percent(p.DBSizeInUse, quota(size)) >= sizing.HighPercent:
			g.why = fmt.Sprintf("the data fills more than %d%% of the quota", sizing.HighPercent)
			if quota(limit) > quota(size) {
				enough := func(size int64) bool { return state.Percent(p.DBSizeInUse, quota(size)) < sizing.HighPercent }
				g.to = max(g.to, sizing.GrowUntilEnough(size, limit, enough))
			}
		case p.Answered && !databaseFitsVolume(c, p.DBSize, size):
			g.why = "the database leaves too little free space on its volume"
			fits := func(size int64) bool { return databaseFitsVolume(c, p.DBSize, size) }
			g.to = max(g.to, sizing.GrowUntilEnough(size, limit, fits))
		}
	}
	if r := c.ActiveReseed(); r != nil && r.OversizedDatabaseBytes() > 0 {
		g.why = "the backup needs a larger volume"
		g.to = max(g.to, sizing.VolumeSizeForDatabase(c, r.OversizedDatabaseBytes()))
	}
	g.to = min(g.to, limit)
	g.stuck = g.to <= size
	return g
}

// expansionProgresses reports whether volumes are being expanded without errors, so that it is worth waiting.
func expansionProgresses(c *state.Cluster) bool {
	fails := func(v state.Volume) bool { return v.Growing() && v.Growth.Failed }
	return sizing.VolumesGrowing(c) && !slices.ContainsFunc(volumes.InUse(c), fails)
}

// isExpansionOverdue reports whether the status has listed a failing expansion for its whole grace period.
func isExpansionOverdue(c *state.Cluster) bool {
	since := c.ReportedWaits().ExpansionFailingSince
	return !since.IsZero() && c.Now.Sub(since) >= reasons.GrowthRetried.GracePeriod
}

// databaseFitsVolume reports whether volumes of the size have room for a database file of the given size. The
// write-ahead log gets a larger share of a small volume, but not while members with a larger log, as up to format 3,
// are running, because an operator upgrade would then restart them.
func databaseFitsVolume(c *state.Cluster, file, volumeSize int64) bool {
	if volumeSize < member.SmallestVolume && slices.ContainsFunc(c.Members, walMayExceedReservedSpace(c)) {
		return file < volumeSize/5*3
	}
	return file < sizing.RoomForDatabase(volumeSize)
}

// walMayExceedReservedSpace returns a predicate for members whose write-ahead log may exceed its reserved space until
// they restart, because their flags allow a larger one, as up to format 3.
func walMayExceedReservedSpace(c *state.Cluster) func(state.Member) bool {
	next := member.LogLimit(c.Object, sizing.SmallestVolumeSize(c))
	return func(m state.Member) bool {
		if m.Pod == nil || m.Pod.Terminating {
			return false
		}
		own := sizing.SmallestVolumeSize(c)
		if m.Volume != nil {
			own = max(own, m.Volume.UsableBytes())
		}
		limit := member.LogLimitOf(m.Pod.Args)
		return limit > next && limit > member.LogRoom(member.StorageBytes(c.Object, own))
	}
}
