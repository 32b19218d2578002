package sizing

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
)

const (
	// RoomyPercent is the most of a smaller volume's limit that the database file may use for a relocation to begin.
	// The database needs room to grow.
	RoomyPercent = 50
	// tightPercent is the share of a smaller volume's limit at which the move to smaller volumes is abandoned, and all
	// volumes are expanded to the largest size again.
	tightPercent = 80
)

// DataFit is what is known of whether the data fits on volumes of the size in the spec.
type DataFit int

// The values of DataFit.
const (
	dataUnknown DataFit = iota
	DataFits
	DataTooLarge
)

// IsOversized reports whether the spec now asks for a smaller size than it once did for this volume. A volume that grew
// because it had to, or that something else such as an admission webhook enlarged, is not oversized: its successor
// would be as large, and be relocated again. With automatic growth, storage.size is only the initial size.
func IsOversized(c *state.Cluster, v state.Volume) bool {
	return !c.Ephemeral() && volumes.MaxSize(c) == 0 && v.UsableBytes() > volumes.SpecSize(c) &&
		v.SizeInSpec > volumes.SpecSize(c)
}

// LargestRequestedSize returns the largest storage.size that the spec asks for now, or asked for when a current volume
// was sized. A new volume that is as large as the others records this value as its SizeInSpec.
func LargestRequestedSize(c *state.Cluster) int64 {
	largest := volumes.SpecSize(c)
	for _, v := range volumes.InUse(c) {
		largest = max(largest, v.SizeInSpec)
	}
	return largest
}

// HasOversizedVolumes reports whether volumes are larger than the spec asks for.
func HasOversizedVolumes(c *state.Cluster) bool {
	return slices.ContainsFunc(volumes.InUse(c), func(v state.Volume) bool { return IsOversized(c, v) })
}

// DataFitOnSpecSize says whether the data fits on volumes of the size in the spec. It judges by the database files of
// the members that respond, because a new member gets a copy of the leader's file, including free pages. Once a volume
// has the smaller size, the threshold is higher, so that members are not relocated back and forth.
func DataFitOnSpecSize(c *state.Cluster) DataFit {
	percentage, verdict := int64(RoomyPercent), dataUnknown
	for _, v := range volumes.InUse(c) {
		if !IsOversized(c, v) {
			percentage = tightPercent
		}
	}
	for _, m := range c.Members {
		switch {
		case !m.Probe.Answered:
		case state.Percent(bytesNeededOnSmallerVolume(c, m), MaxDatabaseOnSpecSize(c)) >= percentage:
			return DataTooLarge
		default:
			verdict = DataFits
		}
	}
	return verdict
}

// bytesNeededOnSmallerVolume is how many bytes the member's database needs on a smaller volume: its whole file, which a
// new member gets a copy of. For a member that has already been relocated, only the data in use counts. A file written
// from the log can be larger than the others and can be defragmented; counting it would relocate members back and forth
// forever.
func bytesNeededOnSmallerVolume(c *state.Cluster, m state.Member) int64 {
	if m.Volume != nil && !IsOversized(c, *m.Volume) {
		return m.Probe.DBSizeInUse
	}
	return m.Probe.DBSize
}

// MaxDatabaseOnSpecSize is what the database file may take on a volume of the size in the spec, in bytes.
func MaxDatabaseOnSpecSize(c *state.Cluster) int64 {
	return min(member.QuotaBackendBytes(c.Object, volumes.SpecSize(c)), max(1, RoomForDatabase(volumes.SpecSize(c))))
}
