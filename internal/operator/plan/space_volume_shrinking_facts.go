package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// roomyPercent is the most of a smaller volume's limit that the database file may use for a relocation to begin.
	// The database needs room to grow.
	roomyPercent = 50
	// tightPercent is where the relocation is abandoned, and all volumes are expanded to the largest size again.
	tightPercent = 80
)

// fitting is what is known of whether the data fits on volumes of the size in the spec.
type fitting int

const (
	dataUnknown fitting = iota
	dataFits
	dataTooLarge
)

// oversized reports whether the spec now asks for a smaller size than it once did for this volume. A volume that grew
// because it had to, or that something else such as an admission webhook enlarged, is not oversized: its successor
// would be as large, and be relocated again. With automatic growth, storage.size is only the initial size.
func oversized(c *state.Cluster, v state.Volume) bool {
	return !c.Ephemeral() && maxSize(c) == 0 && v.Usable() > specSize(c) && v.SizeInSpec > specSize(c)
}

// largestInSpec is the SizeInSpec for a volume that is sized like the others: the spec's size, or the largest that they
// record.
func largestInSpec(c *state.Cluster) int64 {
	largest := specSize(c)
	for _, v := range livingVolumes(c) {
		largest = max(largest, v.SizeInSpec)
	}
	return largest
}

// shrinking reports whether volumes are larger than the spec asks for.
func shrinking(c *state.Cluster) bool {
	return slices.ContainsFunc(livingVolumes(c), func(v state.Volume) bool { return oversized(c, v) })
}

// fit judges by the database files of the members that respond, because a new member gets a copy of the leader's file,
// including free pages. Once a volume has the smaller size, the threshold is higher, so that members are not relocated
// back and forth.
func fit(c *state.Cluster) fitting {
	percentage, verdict := int64(roomyPercent), dataUnknown
	for _, v := range livingVolumes(c) {
		if !oversized(c, v) {
			percentage = tightPercent
		}
	}
	for _, m := range c.Members {
		switch {
		case !m.Probe.Answered:
		case percent(bytesToSmallerVolume(c, m), shrunkLimit(c)) >= percentage:
			return dataTooLarge
		default:
			verdict = dataFits
		}
	}
	return verdict
}

// bytesToSmallerVolume is how many bytes the member's database needs on a smaller volume: its whole file, which a new
// member gets a copy of. For a member that has already been relocated, only the data in use counts. A file written
// from the log can be larger than the others and can be defragmented; counting it would relocate members back and
// forth forever.
func bytesToSmallerVolume(c *state.Cluster, m state.Member) int64 {
	if m.Volume != nil && !oversized(c, *m.Volume) {
		return m.Probe.DBSizeInUse
	}
	return m.Probe.DBSize
}

// shrunkLimit is what the database file may take on a volume of the size in the spec, in bytes.
func shrunkLimit(c *state.Cluster) int64 {
	return min(member.QuotaBackendBytes(c.Object, specSize(c)), max(1, roomBesideLog(specSize(c))))
}
