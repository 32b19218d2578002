package sizing

import (
	"k8s.io/utils/ptr"

	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
)

const (
	// HighPercent is the share of the quota in use at which volumes are expanded. The file must also shrink below it
	// before a NOSPACE alarm is disarmed.
	HighPercent = 80
	// fullAgain is how long after an expansion a crash on a full volume is still attributed to the old size. A crashed
	// container is restarted within 5 minutes.
	fullAgain = 10 * time.Minute
)

// fullMark is how etcd's log reports a full volume (the text of ENOSPC).
const fullMark = "no space left on device"

// SmallestVolumeSize is the volume size in bytes that determines the default quota of all members: the actual size of
// the smallest volume. A quota that runs ahead of an expansion would let the database fill the volume.
func SmallestVolumeSize(c *state.Cluster) int64 {
	smallest := int64(0)
	for _, m := range c.Members {
		if m.Volume == nil || m.Volume.Request == 0 || m.Volume.IsReboundToOtherPV() {
			continue
		}
		if usable := m.Volume.UsableBytes(); smallest == 0 || usable < smallest {
			smallest = usable
		}
	}
	if smallest == 0 {
		return volumes.SpecSize(c)
	}
	return smallest
}

// CommonVolumeSize is the size that all volumes should have, not counting growth that is due now.
func CommonVolumeSize(c *state.Cluster) int64 {
	wanted := volumes.LargestSize(c)
	if health.QuorumNeedsRestoredPVs(c) { // their data has to fit on the volume that it is copied to
		for _, m := range health.VotersOnRestoredPVs(c) {
			wanted = max(wanted, m.Volume.UsableBytes())
		}
	}
	return wanted
}

// StoppedByFullVolume reports whether the member does not run because its volume is full.
func StoppedByFullVolume(m state.Member) bool {
	if m.Pod == nil || m.Probe.Answered || m.Pod.Running || m.Pod.LastExit == nil || m.Volume == nil {
		return false
	}
	since := m.Volume.Growth.At
	return strings.Contains(m.Pod.LastExit.Message, fullMark) &&
		(since.IsZero() || m.Pod.LastExit.At.After(since.Add(fullAgain)))
}

// CrashesOnFullVolume reports whether etcd crashed because the member's volume is full. Unlike StoppedByFullVolume, it
// is also true while the kubelet tries the container again.
func CrashesOnFullVolume(m state.Member) bool {
	p := m.Pod
	return p != nil && m.Volume != nil && !p.Ready && p.LastExit != nil &&
		strings.Contains(p.LastExit.Message, fullMark) && (!p.Running || p.RunningFor < health.StartingGrace)
}

// DownOnFullVolumes reports whether the members that have room are no majority, so that none can be replaced.
func DownOnFullVolumes(c *state.Cluster) bool {
	full := len(c.MembersWith(CrashesOnFullVolume))
	return full > 0 && c.Formed() && !c.Etcd.Serving && len(c.Members)-full < quorum.Majority(len(c.Latch.Launched))
}

// NeedsNewVolume reports whether the member's volume is full, its expansion has failed, and a new volume would be
// larger.
func NeedsNewVolume(c *state.Cluster, m state.Member) bool {
	return CrashesOnFullVolume(m) && m.Volume.Capacity < CommonVolumeSize(c) && c.ReportedWaits().ExpansionFailed
}

// VolumesGrowing reports whether volumes are smaller than desired. The quota is raised once they have grown.
func VolumesGrowing(c *state.Cluster) bool {
	return slices.ContainsFunc(volumes.InUse(c), state.Volume.Growing)
}

// RoomForDatabase is how many bytes of a volume the database file may use. Half of the rest is for the write-ahead log,
// and half for what a defragmentation or a snapshot writes.
func RoomForDatabase(volumeSize int64) int64 { return volumeSize - 2*member.LogRoom(volumeSize) }

// StorageBytes is the total space for each member's data.
func StorageBytes(c *state.Cluster) int64 {
	return member.StorageBytes(c.Object, SmallestVolumeSize(c))
}

// GrowUntilEnough grows size in the steps of NextSize, and returns the first size that is enough or reaches limit. The
// result can exceed limit.
func GrowUntilEnough(size, limit int64, enough func(int64) bool) int64 {
	for next := size; ; {
		if next = NextSize(next); enough(next) || next >= limit {
			return next
		}
	}
}

// NextSize is the size to which a volume is expanded next: 50% and at least 1 GiB more, in whole GiB. Cloud providers
// allow only a few changes to a volume per day, so many small steps would end in waiting.
func NextSize(size int64) int64 {
	const gib = 1 << 30
	return (max(size/2*3, size+gib) + gib - 1) / gib * gib
}

// VolumeSizeForDatabase is the size of a new cluster's volume for a database of that many bytes. It grows up to
// storage.maxSize.
func VolumeSizeForDatabase(c *state.Cluster, bytes int64) int64 {
	size, limit := CommonVolumeSize(c), volumes.MaxSize(c)
	enough := func(size int64) bool {
		quota := member.QuotaBackendBytes(c.Object, size)
		return bytes < RoomForDatabase(size) && (!member.DerivesQuota(c.Object) || state.Percent(bytes, quota) < HighPercent)
	}
	fits := bytes < member.QuotaBackendBytes(c.Object, size) && (member.DerivesQuota(c.Object) || enough(size))
	if bytes == 0 || limit <= size || fits {
		return size
	}
	return min(GrowUntilEnough(size, limit, enough), limit)
}

// RecoveryVolumeSize is the size of the volume for a recovery; 0 if the usual size will do. Data that comes from a
// volume needs no more space than that volume has.
func RecoveryVolumeSize(c *state.Cluster, s *state.DataSource) int64 {
	if s == nil {
		return 0
	}
	size := VolumeSizeForDatabase(c, s.Size)
	if s.Volume != nil {
		size = min(size, ptr.Deref(c.VolumeByUID(s.Volume.VolumeUID), state.Volume{}).Request)
	}
	if size <= CommonVolumeSize(c) {
		return 0
	}
	return size
}
