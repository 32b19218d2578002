package archive

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// mergedBytes is the size up to which segments are joined.
const mergedBytes = 16 << 20

// MergeSegments combines the segments that ended before a time into a few large ones, so that listing the archive stays
// cheap. The small segments are deleted after the large one has been read back. The error is store.ErrKept if they
// cannot be.
func MergeSegments(ctx context.Context, storage store.Store, before time.Time) (merged int, err error) {
	err = AvoidDamaged(ctx, storage, func() error {
		n, err := mergeAll(ctx, storage, before)
		merged += n
		return err
	})
	return merged, err
}

func mergeAll(ctx context.Context, storage store.Store, before time.Time) (merged int, err error) {
	idx, err := ReadIndex(ctx, storage)
	if err == nil {
		idx, err = idx.deleteSummaries(ctx, storage) // while that fails, merging would only store everything twice
	}
	if err != nil {
		return 0, err
	}
	for groups := idx.WithoutDamaged().groupForMerge(before); len(groups) > 0; groups = groups[1:] {
		switch err := mergeGroup(ctx, storage, groups[0]); {
		case errors.Is(err, ErrNoKey): // locked segments stay as they are until they expire
			locked, err := KeyChecks{}.findLocked(ctx, storage, namesOf(groups[0]))
			if err != nil {
				return merged, err
			}
			if len(locked) > 0 {
				groups = append(groups, LineageIndex{Segments: groups[0]}.withoutObjects(locked...).groupForMerge(before)...)
			}
		case err != nil:
			return merged, err
		default:
			merged += len(groups[0])
		}
	}
	return merged, nil
}

// groupForMerge returns the groups of small, consecutive segments that ended before a time.
func (idx LineageIndex) groupForMerge(before time.Time) [][]Segment {
	var groups [][]Segment
	var group []Segment
	size := int64(0)
	for _, s := range idx.Segments {
		follows := len(group) > 0 && idx.canMerge(group[len(group)-1], s)
		if !follows || size+s.Size > mergedBytes {
			groups = append(groups, group)
			group = nil
			size = 0
		}
		small := s.Size < mergedBytes/2
		if small && s.Until.Before(before) && !isSummary(s.Name()) {
			group = append(group, s)
			size += s.Size
		}
	}
	groups = append(groups, group)
	return slices.DeleteFunc(groups, func(g []Segment) bool { return len(g) < 2 })
}

// canMerge reports whether two segments can become one. The log is split at each full copy, so that each part expires
// with its copy, and where the clock went back, so that the names show that.
func (idx LineageIndex) canMerge(s, next Segment) bool {
	consecutive := s.Last > 0 && next.First == s.Last+1
	clockWentBack := isFuture(s.Until, next.From)
	liesBetween := func(f Full) bool { return s.First <= f.Revision && f.Revision < next.Last }
	return consecutive && !clockWentBack && !slices.ContainsFunc(idx.Fulls, liesBetween)
}

func mergeGroup(ctx context.Context, storage store.Store, group []Segment) error {
	w, err := NewSegmentWriter()
	if err != nil {
		return err
	}
	var failed error
	note := func(err error) { failed = cmp.Or(failed, err) }
	v := Visitor{
		Revision: w.AddRevision,
		Lease:    func(id, seconds int64) { note(w.AddLease(id, seconds)) },
		Hash:     func(h Hash) { note(w.AddHash(h)) },
		Times:    func(unsure []Stretch) { w.unsure = append(w.unsure, unsure...) },
	}
	// The first salt of the group is as secret as a new one, and gives a repeated merge the same name.
	w.salt = nil
	v.salt = func(frame []byte) {
		if w.salt == nil {
			w.salt = frame
		}
	}
	w.content.Grow(int(segmentBytes(group))) // avoids repeated reallocation
	if err := readSegments(ctx, storage, group, func(int) Visitor { return v }); err != nil {
		return err
	}
	whole, content, err := w.Seal()
	if err = cmp.Or(err, failed); err != nil {
		return err
	}
	if err := storage.Create(ctx, whole.Name(), bytes.NewReader(content)); err != nil {
		return err
	}
	whole.Size = int64(len(content))
	if err := ReadSegment(ctx, storage, whole, Visitor{}); err != nil {
		return err
	}
	for _, s := range group {
		if err := storage.Delete(ctx, s.Name()); err != nil {
			return err
		}
	}
	return nil
}

// ReadSegmentOrMerged passes on the revisions of a segment that was listed or stored a while ago, wherever they are by
// now. It passes on none if they have expired or cannot be read.
func ReadSegmentOrMerged(ctx context.Context, storage store.Store, s Segment, each func(Revision) error) error {
	wanted := Path{Full: Full{Revision: s.First - 1}, Revision: s.Last}
	return LineageIndex{Segments: []Segment{s}}.readWithFallback(ctx, storage, func(idx LineageIndex) error {
		for _, holder := range idx.Segments {
			if holder.First <= s.First && s.Last <= holder.Last {
				return ReadSegment(ctx, storage, holder, Visitor{Revision: wanted.filterSegment(0, each)})
			}
		}
		return nil
	})
}
