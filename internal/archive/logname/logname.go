// Package logname formats and parses the names of the objects that show how far a lineage's log reaches: segments and
// marks. The names are part of the stored format, and relative to their lineage.
package logname

import (
	"fmt"
	"strings"
	"time"
)

// Parts of the names.
const (
	SegmentDir    = "log/"
	SegmentSuffix = ".log.zst"
	HeadDir       = "head/"
)

// Segment is a part of the log: consecutive, complete revisions.
type Segment struct {
	First, Last int64
	// From and Until are the times of the first and the last revision.
	From, Until time.Time
	// Sum is the object's checksum, and Size its length if the store reported it.
	Sum  string
	Size int64
}

// Name returns the segment's object name. It contains revisions and times, so a listing is enough to find a segment.
func (s Segment) Name() string {
	return fmt.Sprintf("%s%016d-%016d-%013d-%013d-%s%s", SegmentDir, s.First, s.Last, s.From.UnixMilli(),
		s.Until.UnixMilli(), s.Sum, SegmentSuffix)
}

// ParseSegment reads the name of a segment. It returns false for any other name.
func ParseSegment(name string) (Segment, bool) {
	var s Segment
	var from, until int64
	text, isLog := strings.CutPrefix(name, SegmentDir)
	text, ends := strings.CutSuffix(text, SegmentSuffix)
	n, err := fmt.Sscanf(text, "%d-%d-%d-%d-%s", &s.First, &s.Last, &from, &until, &s.Sum)
	s.From, s.Until = time.UnixMilli(from).UTC(), time.UnixMilli(until).UTC()
	return s, isLog && ends && err == nil && n == 5 && s.Name() == name
}

// Mark names a fact: at a given time, this revision was the cluster's newest and was in the store. As a head it means
// that the log is complete until then. As a moment it means that a scheduled snapshot was taken.
func Mark(dir string, revision int64, at time.Time) string {
	return fmt.Sprintf("%s%016d-%013d", dir, revision, at.UnixMilli())
}

// ParseMark reads the name of a mark in dir. It returns false for any other name.
func ParseMark(dir, name string) (revision int64, at time.Time, ok bool) {
	var ms int64
	n, err := fmt.Sscanf(strings.TrimPrefix(name, dir), "%d-%d", &revision, &ms)
	at = time.UnixMilli(ms).UTC()
	return revision, at, err == nil && n == 2 && Mark(dir, revision, at) == name
}
