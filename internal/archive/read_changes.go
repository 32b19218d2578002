package archive

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// sendLog describes the log of a lineage, from the names of its objects.
func (a answer) sendLog() error {
	l, err := a.selectLineage()
	if err != nil {
		return err
	}
	others := slices.DeleteFunc(slices.Clone(a.all), func(other indexedLineage) bool { return other.ID == l.ID })
	return a.to.Send(query.Message{Log: &query.Log{
		History: a.identifyLineage(l), Spans: l.WithoutDamaged().loggedSpans(), From: l.writtenBefore(a.Time) + 1,
		Others: describeLineages(others, a.all),
	}})
}

// loggedSpans returns the revisions that are in a segment.
func (idx LineageIndex) loggedSpans() []query.Span {
	var spans []query.Span
	for _, s := range idx.Segments {
		spans = append(spans, query.Span{First: s.First, Last: s.Last})
	}
	return query.Merge(spans)
}

// writtenBefore returns the last revision that the names of objects show to be older than a time, or 0.
func (idx LineageIndex) writtenBefore(t time.Time) (revision int64) {
	for _, s := range idx.Segments {
		if s.Until.Before(t) {
			revision = max(revision, s.Last)
		}
	}
	for _, f := range idx.Fulls {
		if !f.Taken.IsZero() && f.Taken.Before(t) {
			revision = max(revision, f.Revision)
		}
	}
	return revision
}

// readLog passes on each revision of the span, with the stretches whose times are not exact.
func (a answer) readLog(ctx context.Context, send func(r Revision, unsure []Stretch) error) error {
	l, err := a.selectLineage()
	if err != nil {
		return err
	}
	return l.readWithFallback(ctx, l.storage, func(idx LineageIndex) error {
		return a.readSpan(ctx, l.storage, idx.WithoutDamaged(), func(r Revision, unsure []Stretch) error {
			a.Span.First = r.Number + 1 // another attempt sends nothing twice
			return send(r, unsure)
		})
	})
}

func (a answer) readSpan(
	ctx context.Context, storage store.Store, idx LineageIndex, send func(Revision, []Stretch) error,
) error {
	chain, last := idx.segmentsAfter(a.Span.First - 1)
	if last < a.Span.Last {
		return &Unavailable{What: "the log", Why: report.Missing(last+1, last+1), othersUnknown: true}
	}
	path := Path{
		Full: Full{Revision: a.Span.First - 1}, Revision: a.Span.Last,
		Segments: slices.DeleteFunc(chain, func(s Segment) bool { return s.First > a.Span.Last }),
	}
	storage = trackProgress(storage, segmentBytes(path.Segments), a.to)
	return readSegments(ctx, storage, path.Segments, func(i int) Visitor {
		var unsure []Stretch
		return Visitor{
			Times:    func(stretches []Stretch) { unsure = stretches },
			Revision: path.filterSegment(i, func(r Revision) error { return send(r, unsure) }),
		}
	})
}

func writeOf(r Revision, e Event) query.Key {
	value, _ := findField(e.Record, keyValueField)
	_, version := findField(e.Record, keyVersionField)
	return query.Key{
		Key: keyOf(e.Record), Value: value, Lease: LeaseOf(e.Record), ModRevision: r.Number, Version: int64(version),
	}
}

func (a answer) sendWrites(r Revision, _ []Stretch) error {
	for _, e := range r.Events {
		if !e.Deleted && a.PutsUntil > 0 && r.Number > a.PutsUntil {
			continue
		}
		if key := keyOf(e.Record); a.Keys.Contains(key) && bytes.HasSuffix(key, a.Suffix) {
			if err := a.to.Send(query.Message{Key: new(writeOf(r, e))}); err != nil {
				return err
			}
		}
	}
	return nil
}

// sendChange sends a summary of a revision, if it changed one of the keys.
func (a answer) sendChange(r Revision, unsure []Stretch) error {
	change := query.Change{Revision: r.Number, Time: r.Time}
	for _, e := range r.Events {
		if a.Keys.Contains(keyOf(e.Record)) {
			change.Add(writeOf(r, e))
		}
	}
	if change.Count() == 0 {
		return nil
	}
	change.Late = slices.ContainsFunc(unsure, func(u Stretch) bool { return u.First <= r.Number && r.Number <= u.Last })
	return a.to.Send(query.Message{Change: &change})
}
