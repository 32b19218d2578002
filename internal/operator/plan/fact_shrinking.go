package plan

import (
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// roomyPercent of what a smaller volume may hold, taken by the database file, is the most with which members start
	// to move there: it has to have room to grow.
	roomyPercent = 50
	// tightPercent of it ends that: the volumes become as large again as the largest is.
	tightPercent = 80
)

// fitting is what is known of whether the data fits on volumes of the size in the spec.
type fitting int

const (
	dataUnknown fitting = iota
	dataFits
	dataTooLarge
)

// oversized reports whether the spec asks for a smaller volume than it once did of this one. One that became larger by
// need, or by somebody else, such as an admission webhook, is not: its successor would be as large, and be moved again.
// With automatic growth storage.size is what volumes begin with.
func oversized(c *state.Cluster, v state.Volume) bool {
	return !c.Ephemeral() && maxSize(c) == 0 && v.Usable() > specSize(c) && v.SizeInSpec > specSize(c)
}

// largestInSpec is what a volume records that is made as large as the others: the spec's size, or what one of them
// records.
func largestInSpec(c *state.Cluster) int64 {
	largest := specSize(c)
	for _, v := range livingVolumes(c) {
		largest = max(largest, v.SizeInSpec)
	}
	return largest
}

// shrinking reports whether volumes are larger than the spec asks for.
func shrinking(c *state.Cluster) bool {
	for _, v := range livingVolumes(c) {
		if oversized(c, v) {
			return true
		}
	}
	return false
}

// fit judges by the database files of the members that answer: a new member gets a copy of the leader's, free pages
// included. Once a volume has the smaller size it takes more to give up, so that members do not move to and fro.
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

// bytesToSmallerVolume is what the member's database brings to a smaller volume, in bytes: its file, of which a new
// member gets a copy. Of one that has moved only its data counts: a file that it wrote from the log can be larger than
// those of the others, and be defragmented (found by the simulation: members moved to and fro for ever).
func bytesToSmallerVolume(c *state.Cluster, m state.Member) int64 {
	if m.Volume != nil && !oversized(c, *m.Volume) {
		return m.Probe.DBSizeInUse
	}
	return m.Probe.DBSize
}

// shrunkLimit is what the database file may take on a volume of the size in the spec, in bytes.
func shrunkLimit(c *state.Cluster) int64 {
	return min(resources.QuotaBackendBytes(c.Object, specSize(c)), max(1, roomBesideLog(specSize(c))))
}
