package state

import "time"

// HistoryRecord is what the operator's compactions need to know across its restarts. Without it, more history is kept.
type HistoryRecord struct {
	// Marks are the last three at most, oldest first.
	Marks []HistoryMark `json:"marks,omitempty"`
	// Compacted is the revision of the last compaction that the operator requested, and CompactedAt its Unix time.
	Compacted   int64 `json:"compacted,omitempty"`
	CompactedAt int64 `json:"compactedAt,omitempty"`
}

// NewestRevision is the highest revision that the record names; 0 if it is empty.
func (h HistoryRecord) NewestRevision() int64 {
	newest := h.Compacted
	for _, m := range h.Marks {
		newest = max(newest, m.Revision)
	}
	return newest
}

// HistoryMark dates a revision, which etcd does not do.
type HistoryMark struct {
	// Revision was the latest at the Unix time At.
	Revision int64 `json:"revision"`
	At       int64 `json:"at"`
	// InUse is the smallest size of the data from then to the next mark, in bytes. It also covers earlier marks that were
	// dropped while an archiver failed.
	InUse int64 `json:"inUse"`
}

// Age is the time since the mark.
func (m HistoryMark) Age(now time.Time) time.Duration { return now.Sub(time.Unix(m.At, 0)) }
