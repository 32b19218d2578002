package archive

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/store"
)

// In a store that denies deletes, segments and heads pile up. A summary is a name that stands for a range of them, so
// that a listing can jump over it. A summary of segments is named like their merged segment. To a reader it is a
// segment that has vanished, so the reader lists again, and gets the real ones.
// Invariant: a summary hides nothing from a reader that needs it.
const (
	// summarySum takes the place of the checksum, and is followed by the size of the segments.
	summarySum = "summary"
	// headsUntil separates the first summarized head from the first one that is not.
	headsUntil = "-until-"
)

func isSummary(name string) bool {
	return (strings.HasPrefix(name, logname.SegmentDir) && strings.Contains(name, summarySum)) ||
		(strings.HasPrefix(name, logname.HeadDir) && strings.Contains(name, headsUntil))
}

// isDeniedMark reports whether Summarize stored an object of a folder. Such marks can outlive their lineage.
func isDeniedMark(object string) bool {
	lineage, name, _ := strings.Cut(object, "/")
	_, isLineage := createdOf(lineage)
	return isLineage && strings.HasPrefix(name, deniedDir)
}

// openObject opens a copy or a segment.
func openObject(ctx context.Context, storage store.Store, name string) (io.ReadCloser, error) {
	if isSummary(name) {
		return nil, fs.ErrNotExist
	}
	return storage.Open(ctx, name)
}

// Summarize records that the store denies deletes, and summarizes what the newest state does not need.
func Summarize(ctx context.Context, storage store.Store) error {
	idx, err := ReadIndex(ctx, storage)
	if err != nil {
		return err
	}
	var names []string
	if !idx.deniesDeletes { // a store with locks may refuse a name that exists
		names = append(names, deniedName)
	}
	names = append(names, idx.headSummaries()...)
	for _, s := range idx.WithoutDamaged().segmentSummaries() {
		names = append(names, deniedDir+s.Name())
	}
	for _, name := range names {
		if err := storage.Create(ctx, name, strings.NewReader("denied\n")); err != nil {
			return err
		}
	}
	return nil
}

// deleteSummaries undoes Summarize if the store accepts deletes again, and returns the index with the real objects.
func (idx LineageIndex) deleteSummaries(ctx context.Context, storage store.Store) (LineageIndex, error) {
	if !idx.deniesDeletes {
		return idx, nil
	}
	// Newest first: under a time lock, an old one would be deleted and stored again, and its new lock would delay expiry.
	for _, name := range slices.Backward(slices.Concat(namesOf(idx.Segments), idx.heads)) {
		if !isSummary(name) {
			continue
		}
		if err := storage.Delete(ctx, deniedDir+name); err != nil {
			return idx, err
		}
	}
	if err := storage.Delete(ctx, deniedName); err != nil {
		return idx, err
	}
	return ReadIndex(ctx, storage)
}

// headSummaries returns an object name for each run of heads that retention would delete.
func (idx LineageIndex) headSummaries() (names []string) {
	idx.heads = slices.DeleteFunc(slices.Clone(idx.heads), isSummary)
	outdated := sets.New(idx.outdatedHeads(0)...)
	from := ""
	for _, head := range idx.heads {
		if outdated.Has(head) {
			from = cmp.Or(from, head)
		} else if from != "" {
			names = append(names, deniedDir+from+headsUntil+strings.TrimPrefix(head, logname.HeadDir))
			from = ""
		}
	}
	return names
}

// segmentSummaries returns a summary for each unbroken run of segments before the newest copy. The last segment stays
// in the listing, because an archiver resumes with it.
func (idx LineageIndex) segmentSummaries() (all []Segment) {
	base, _ := idx.BaseCopy()
	segments := slices.DeleteFunc(slices.Clone(idx.Segments), func(s Segment) bool { return isSummary(s.Name()) })
	var run Segment
	for i, s := range segments {
		if s.First > run.Last && (!idx.canMerge(run, s) || i == len(segments)-1) {
			run.Sum = fmt.Sprint(summarySum, run.Size)
			if run.Last > 0 && run.Last <= base.Revision {
				all = append(all, run)
			}
			run = Segment{First: s.First, From: s.From}
		}
		run.Size += s.Size
		if s.Last > run.Last {
			run.Last, run.Until = s.Last, s.Until
		}
	}
	return all
}

// addDenied notes an object in deniedDir.
func (idx *LineageIndex) addDenied(name string) {
	idx.deniesDeletes = idx.deniesDeletes || name == deniedName
	name = strings.TrimPrefix(name, deniedDir)
	if s, ok := logname.ParseSegment(name); ok {
		s.Size, _ = strconv.ParseInt(strings.TrimPrefix(s.Sum, summarySum), 10, 64) // it is only reported
		idx.Segments, idx.Bytes = append(idx.Segments, s), idx.Bytes+s.Size
	} else if isSummary(name) {
		idx.heads = append(idx.heads, name)
	}
}

// nameRange is a half-open range of object names.
type nameRange struct{ from, to string }

// skipOthers is the store.Skip for listing only this range of segments.
func (r nameRange) skipOthers(name string) string {
	switch {
	case name < r.from:
		return r.from
	case name >= r.to:
		return logname.SegmentDir + "~" // after every revision
	default:
		return ""
	}
}

func summarizedBy(lineage, summary string) nameRange {
	if s, ok := logname.ParseSegment(summary); ok {
		const begin = "%s" + logname.SegmentDir + "%016d"
		return nameRange{fmt.Sprintf(begin, lineage, s.First), fmt.Sprintf(begin, lineage, s.Last+1)}
	}
	from, to, _ := strings.Cut(summary, headsUntil)
	return nameRange{lineage + from, lineage + logname.HeadDir + to}
}

// skipSummarized returns a filter that skips summarized objects, valid for one listing of a lineage or a folder. It
// ignores the summaries that are avoided or marked.
func skipSummarized(avoided ...string) store.Skip {
	var ranges []nameRange
	return func(name string) string {
		if lineage, object, is := strings.Cut(name, damagedDir); is {
			avoided = append(slices.Clip(avoided), lineage+object)
		}
		lineage, summary, _ := strings.Cut(name, deniedDir)
		if isSummary(summary) && !slices.Contains(avoided, lineage+summary) {
			if r, n := summarizedBy(lineage, summary), len(ranges)-1; n >= 0 && ranges[n].to == r.from {
				ranges[n].to = r.to
			} else {
				ranges = append(ranges, r)
			}
		}
		for _, r := range ranges {
			if r.from <= name && name < r.to {
				return r.to
			}
		}
		return ""
	}
}
