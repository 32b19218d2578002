package archive

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/archive/report"
)

// Span is a range of revisions without a gap in the log. Any point in it can be restored.
type Span struct {
	First, Last int64
	// From and Until bound the times whose state is known.
	From, Until time.Time
}

// Spans returns the ranges that can be restored, in order.
func (idx LineageIndex) Spans() []Span {
	var spans []Span
	for _, f := range idx.Fulls {
		if n := len(spans); n > 0 && f.Revision <= spans[n-1].Last {
			continue
		}
		chain, last := idx.segmentsAfter(f.Revision)
		span := Span{First: f.Revision, Last: last, From: f.Taken, Until: f.Taken}
		if n := len(chain); n > 0 {
			span.Until = chain[n-1].Until
			if f.Taken.IsZero() { // its description is lost
				span.From = chain[0].From
			}
		}
		if idx.HeadRevision == last && idx.Head.After(span.Until) {
			span.Until = idx.Head
		}
		spans = append(spans, span)
	}
	return spans
}

// findHoles returns the gaps between the spans, and after the last one when more was stored than can be restored.
func (idx LineageIndex) findHoles(spans []Span) []report.Hole {
	var holes []report.Hole
	var before Span
	for i, s := range spans {
		if i > 0 {
			first := before.Last + 1
			holes = append(holes, report.Hole{From: before.Until, To: s.From, First: first, Last: max(first, s.First-1)})
		}
		before = s
	}
	if newest, at := idx.newestState(); newest > before.Last {
		from := before.Until
		if len(spans) == 0 && len(idx.Segments) > 0 {
			from = idx.Segments[0].From
		}
		holes = append(holes, report.Hole{From: from, To: at, First: before.Last + 1, Last: newest, Open: true})
	} else if source := idx.sourceAt(newest); len(spans) > 0 && !idx.canRestore(newest) { // its users are lost
		first := max(source.Revision, idx.usersAt(newest).Revision)
		holes = append(holes, report.Hole{From: source.Taken, To: at, First: first, Last: newest, Open: true})
	}
	return holes
}

// findLostRevisions returns the revisions that are in no segment although the log continues after them, from the first
// span on.
func (idx LineageIndex) findLostRevisions(spans []Span) []report.Hole {
	newest, at := idx.newestState()
	last := Segment{Last: newest}
	if len(spans) > 0 {
		last = Segment{Last: spans[0].First, Until: spans[0].From}
	} else if len(idx.Segments) > 0 {
		last = idx.Segments[0]
	}
	var lost []report.Hole
	for _, s := range append(slices.Clone(idx.Segments), Segment{First: newest + 1, Last: newest + 1, From: at}) {
		if s.First > last.Last+1 {
			lost = append(lost, report.Hole{From: last.Until, To: s.From, First: last.Last + 1, Last: s.First - 1})
		}
		if s.Last > last.Last {
			last = s
		}
	}
	return lost
}
