package space

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
)

// etcd does not date its revisions, and does not say how much of a database is history. So marks divide the history
// into spans, by the time and by the growth that etcd reports. A compaction keeps the last keptSpans. It frees a third
// of the history, which is too little to cause a defragmentation.
const (
	keptSpans = 2
	spanTime  = 30 * time.Minute
	spanBytes = 16 << 20
	// A compaction reads all that it leaves, so a span is at least the database divided by spansPerDatabase.
	spansPerDatabase = 16
	// A span ends early at the quota divided by spansPerQuota, so that history alone stays below the warning at 80%.
	spansPerQuota = 5
	// It also does at the memory limit divided by spansPerLimit. Three spans of released locks then take half of the
	// limit, because etcd's index needs four times their size.
	spansPerLimit = 24
	// fullPercent is how much of its quota the data can use before etcd, which counts the whole file, may stop writes.
	fullPercent = 95
)

// markHistory returns the marks, with a new one if a span has ended.
func markHistory(c *state.Cluster, fullest state.Member) []state.HistoryMark {
	marks := slices.Clone(c.Latch.History.Marks)
	now := state.HistoryMark{Revision: latestRevision(c), At: c.Now.Unix(), InUse: fullest.Probe.DBSizeInUse}
	var last state.HistoryMark
	if len(marks) > 0 {
		last = marks[len(marks)-1]
	}
	grown, noise := now.InUse-last.InUse, min(fullest.Quota()/1000, spanBytes/16)
	usual, early := spanLimits(marks, fullest)
	freed := grown < -noise && !c.Etcd.Compaction.Running // one write of the latch, however long it runs
	ended := grown >= early || (grown >= usual && last.Age(c.Now) >= spanTime)
	switch {
	case freed:
		marks[len(marks)-1].InUse = now.InUse
	case !ended || now.Revision == last.Revision:
	case len(marks) <= keptSpans:
		marks = append(marks, now)
	default:
		if isArchiverBehindWithRoom(c, fullest) { // so that awaitsArchiver counts all growth since it began to fail
			marks[1].InUse = leastSize(marks)
		}
		marks = append(marks[1:], now)
	}
	return marks
}

// spanLimits returns the growth that ends a span after spanTime, and the growth that ends it at once.
func spanLimits(marks []state.HistoryMark, m state.Member) (usual, early int64) {
	least, room := leastSize(marks), roomBelowQuota(m)
	// Another span like it must fit. The percent keeps a database that is full of keys from being read without a pause.
	early = min(max(room, m.Quota()/100), m.Quota()/spansPerQuota)
	if room <= 0 && state.Percent(least, m.Quota()) < state.AlmostFullPercent {
		early = 0 // it has filled unobserved, so any write ends a span, until the marks show what stays
	}
	if limit := m.Pod.Memory.Limit; limit > 0 {
		early = min(early, max(least/spansPerDatabase, limit/spansPerLimit))
	}
	return max(least/spansPerDatabase, spanBytes), early
}

// leastSize is the smallest size of the data since the oldest mark; 0 until there are enough marks for a compaction.
// With the present size instead, a burst of history would delay its own removal.
func leastSize(marks []state.HistoryMark) int64 {
	if len(marks) <= keptSpans {
		return 0
	}
	return slices.MinFunc(marks, func(a, b state.HistoryMark) int { return cmp.Compare(a.InUse, b.InUse) }).InUse
}

func roomBelowQuota(m state.Member) int64 { return m.Quota()/100*fullPercent - m.Probe.DBSizeInUse }

func latestRevision(c *state.Cluster) (revision int64) {
	for _, m := range c.Members {
		revision = max(revision, m.Probe.Revision)
	}
	return revision
}
