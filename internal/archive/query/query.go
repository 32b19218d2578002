// Package query is how the plugin reads keys from an archive: it passes a Request to quorate-archive, which answers
// with a stream of Messages. The two can be of different releases, so fields may be added, but not changed.
package query

import (
	"bytes"
	"cmp"
	"slices"
	"time"
)

// Kind says what a Request asks for.
type Kind string

const (
	// KindLog asks which revisions the log of a lineage has. The answer is one Log.
	KindLog Kind = "log"
	// KindFind resolves a time or a revision. The answer is one Found.
	KindFind Kind = "find"
	// KindState asks for the keys at a revision, in key order. It needs disk space for a full copy.
	KindState Kind = "state"
	// KindChanges asks for the changes in a span of the log, oldest first.
	KindChanges Kind = "changes"
	// KindWrites asks for every put and deletion in a span of the log, oldest first. Each is a Key.
	KindWrites Kind = "writes"
)

// Request is a question to an archive.
type Request struct {
	Kind Kind `json:"kind"`
	// Cluster is the ID of the running cluster, which identifies its own lineage.
	Cluster uint64 `json:"cluster,omitempty"`
	// Lineage selects a lineage. KindState, KindChanges and KindWrites require it.
	Lineage  string    `json:"lineage,omitempty"`
	Keys     Range     `json:"keys,omitzero"`
	Revision int64     `json:"revision,omitempty"`
	Time     time.Time `json:"time,omitzero"`
	Span     Span      `json:"span,omitzero"`
	// Suffix limits KindWrites to the keys that end with it.
	Suffix []byte `json:"suffix,omitempty"`
	// PutsUntil, unless it is 0, lets KindWrites leave out the puts of later revisions.
	PutsUntil int64 `json:"putsUntil,omitempty"`
}

// Range is all keys with a prefix, or one key.
type Range struct {
	Prefix []byte `json:"prefix,omitempty"`
	// Exact selects only the key that equals the prefix.
	Exact bool `json:"exact,omitempty"`
}

// Contains reports whether a key is in the range. The empty key never is: a restore leaves a record without a key,
// which clients cannot see.
func (r Range) Contains(key []byte) bool {
	return len(key) > 0 && bytes.HasPrefix(key, r.Prefix) && (!r.Exact || len(key) == len(r.Prefix))
}

// Span is the revisions from First to Last.
type Span struct {
	First int64 `json:"first"`
	Last  int64 `json:"last"`
}

// Merge sorts the spans in place, and returns them with those joined that touch or overlap.
func Merge(spans []Span) (merged []Span) {
	slices.SortFunc(spans, func(a, b Span) int { return cmp.Compare(a.First, b.First) })
	for _, s := range spans {
		if n := len(merged) - 1; n >= 0 && s.First-1 <= merged[n].Last {
			merged[n].Last = max(merged[n].Last, s.Last)
		} else {
			merged = append(merged, s)
		}
	}
	return merged
}

// History identifies the lineage that an answer is about. Do not rename it: gob sends the name of an embedded field.
type History struct {
	Lineage string
	// Own reports whether it is the newest lineage with the ID of the running cluster.
	Own bool
	// Label says when and how it began and ended.
	Label string
	// Newest is its last revision.
	Newest int64
}

// Log describes the log of a lineage.
type Log struct {
	History
	// Spans are the revisions that it has, in order.
	Spans []Span
	// From is the first revision that may have been written after the time of the request.
	From int64
	// Others are the labels of the other lineages, or empty if there are none.
	Others string
}

// Found is a state that the archive has.
type Found struct {
	History
	Revision int64
	// Behind reports whether the time is after the end of the archive. Revision is then the last one that it has.
	Behind bool
}

// Key is a key with its value.
type Key struct {
	Key, Value []byte
	Lease      int64
	// ModRevision is not set in the answer to KindState.
	ModRevision int64
	// Version is set only for a write. It is 1 if that created the key, and 0 if it deleted it.
	Version int64
}

// Progress is how many bytes of the archive have been read.
type Progress struct{ Done, Total int64 }
