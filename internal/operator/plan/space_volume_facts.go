package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// highPercent is the share of the quota in use at which volumes are expanded. The file must also shrink below it
	// before a NOSPACE alarm is disarmed.
	highPercent = 80
	// fullAgain is how long after an expansion a crash on a full volume is still attributed to the old size. A crashed
	// container is restarted within 5 minutes.
	fullAgain = 10 * time.Minute
)

// fullMark is how etcd's log reports a full volume (the text of ENOSPC).
const fullMark = "no space left on device"

// quotaSize is the volume size in bytes that determines the default quota of all members: the actual size of the
// smallest volume. A quota that runs ahead of an expansion would let the database fill the volume.
func quotaSize(c *state.Cluster) int64 {
	smallest := int64(0)
	for _, m := range c.Members {
		if m.Volume == nil || m.Volume.Request == 0 || m.Volume.Rebound() {
			continue
		}
		if usable := m.Volume.Usable(); smallest == 0 || usable < smallest {
			smallest = usable
		}
	}
	if smallest == 0 {
		return specSize(c)
	}
	return smallest
}

// presentSize is the size that all volumes should have, not counting growth that is due now.
func presentSize(c *state.Cluster) int64 {
	wanted := largestSize(c)
	if dependsOnRebound(c) { // their data has to fit on the volume that it is copied to
		for _, m := range reboundVoters(c) {
			wanted = max(wanted, m.Volume.Usable())
		}
	}
	return wanted
}

// largerVolumes is the advice for getting larger volumes. storage.size only has an effect above their current size.
func largerVolumes(c *state.Cluster) reasons.Action {
	advice := reasons.RaiseSize
	if present := presentSize(c); present > specSize(c) {
		advice = reasons.BeyondSize.With(advice, state.FormatBytes(present))
	}
	if limit := maxSize(c); limit > 0 && limit <= presentSize(c) {
		advice = reasons.RaiseMaxSizeAnd.With(strings.TrimPrefix(advice.String(), "raise "))
	}
	return advice
}

// growth is an automatic growth that is due; without a reason there is none.
type growth struct {
	to   int64
	why  string
	full bool
	// stuck means that maxSize does not permit what would be needed, or that growth would not help.
	stuck bool
}

// dueGrowth reports whether the volumes, all of which have or get the size, have to grow beyond it.
func dueGrowth(c *state.Cluster, size int64) growth {
	g, limit := growth{to: size}, maxSize(c)
	quota := func(size int64) int64 { return member.QuotaBackendBytes(c.Object, size) }
	for _, m := range c.Members {
		switch p := m.Probe; {
		case m.Volume == nil:
		case stoppedByFullVolume(m):
			g.why, g.full, g.to = m.Name+" stopped because its volume is full", true, max(g.to, larger(size))
		case p.Answered && member.DerivesQuota(c.Object) && percent(p.DBSizeInUse, quota(size)) >= highPercent:
			g.why = fmt.Sprintf("the data fills more than %d%% of the quota", highPercent)
			if quota(limit) > quota(size) {
				enough := func(size int64) bool { return percent(p.DBSizeInUse, quota(size)) < highPercent }
				g.to = max(g.to, sizeUntil(size, limit, enough))
			}
		case p.Answered && !spacious(c, p.DBSize, size):
			g.why = "the database leaves too little free space on its volume"
			g.to = max(g.to, sizeUntil(size, limit, func(size int64) bool { return spacious(c, p.DBSize, size) }))
		}
	}
	g.to = min(g.to, limit)
	g.stuck = g.to <= size
	return g
}

// sizeUntil is the first size, in steps, that is enough; limit at most.
func sizeUntil(size, limit int64, enough func(int64) bool) int64 {
	for next := size; ; {
		if next = larger(next); enough(next) || next >= limit {
			return next
		}
	}
}

// larger is the next size: 50% and at least 1 GiB more, in whole GiB. Cloud providers allow only a few changes to a
// volume per day, so many small steps would end in waiting.
func larger(size int64) int64 {
	const gib = 1 << 30
	return (max(size/2*3, size+gib) + gib - 1) / gib * gib
}

// stoppedByFullVolume reports whether the member does not run because its volume is full.
func stoppedByFullVolume(m state.Member) bool {
	if m.Pod == nil || m.Probe.Answered || m.Pod.Running || m.Pod.LastExit == nil || m.Volume == nil {
		return false
	}
	since := m.Volume.Growth.At
	return strings.Contains(m.Pod.LastExit.Message, fullMark) &&
		(since.IsZero() || m.Pod.LastExit.At.After(since.Add(fullAgain)))
}

// growing reports whether volumes are smaller than desired. The quota is raised once they have grown.
func growing(c *state.Cluster) bool {
	return slices.ContainsFunc(livingVolumes(c), state.Volume.Growing)
}

// expanding reports whether volumes are being expanded without errors, so that it is worth waiting.
func expanding(c *state.Cluster) bool {
	fails := func(v state.Volume) bool { return v.Growing() && v.Growth.Failed }
	return growing(c) && !slices.ContainsFunc(livingVolumes(c), fails)
}

// growthOverdue reports whether the status has listed a failing expansion for its whole grace period.
func growthOverdue(c *state.Cluster) bool {
	return slices.ContainsFunc(c.LastReport().Waits, func(w v1alpha1.Wait) bool {
		return w.Reason == reasons.GrowthRetried.Reason && w.Since != nil &&
			c.Now.Sub(w.Since.Time) >= reasons.GrowthRetried.GracePeriod
	})
}

// roomBesideLog is what a database file may take of a volume, in bytes: the rest is for the write-ahead log, and as
// much for what a defragmentation or a snapshot writes.
func roomBesideLog(volumeSize int64) int64 { return volumeSize - 2*member.LogRoom(volumeSize) }

// spacious reports whether volumes of the size have room for a database file of the given size. The log counts for more
// on small volumes, but not while members that an earlier release started are running, because an operator upgrade
// would then restart them.
func spacious(c *state.Cluster, file, volumeSize int64) bool {
	if volumeSize < member.SmallestVolume && slices.ContainsFunc(c.Members, logOutgrows(c)) {
		return file < volumeSize/5*3
	}
	return file < roomBesideLog(volumeSize)
}

// logOutgrows reports whether a member's log may exceed its reserved space until it restarts, because an earlier
// release started it.
func logOutgrows(c *state.Cluster) func(state.Member) bool {
	next := member.LogLimit(c.Object, quotaSize(c))
	return func(m state.Member) bool {
		if m.Pod == nil || m.Pod.Terminating {
			return false
		}
		own := quotaSize(c)
		if m.Volume != nil {
			own = max(own, m.Volume.Usable())
		}
		limit := member.LogLimitOf(m.Pod.Args)
		return limit > next && limit > member.LogRoom(member.StorageBytes(c.Object, own))
	}
}

// storageBytes is the total space for each member's data.
func storageBytes(c *state.Cluster) int64 { return member.StorageBytes(c.Object, quotaSize(c)) }
