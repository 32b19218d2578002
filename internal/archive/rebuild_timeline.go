package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// findPointAt finds the last revision that had been written by a time. If that is uncertain, it refuses, and names the
// nearest states.
func (l indexedLineage) findPointAt(ctx context.Context, t time.Time) (p Point, err error) {
	err = l.readWithFallback(ctx, l.storage, func(idx LineageIndex) (err error) {
		search := timeline{LineageIndex: idx, named: slices.Concat(l.Segments, idx.Segments), storage: l.storage, t: t}
		p, err = search.findPoint(ctx)
		return err
	})
	return p, err
}

// timeline looks for a time in a lineage.
type timeline struct {
	LineageIndex
	// named are all segments, including damaged ones, whose names still show what was written by when.
	named   []Segment
	storage store.Store
	t       time.Time
}

func (l timeline) findPoint(ctx context.Context) (Point, error) {
	newest, err := l.newestBy(ctx)
	if err != nil {
		return Point{}, err
	}
	p := Point{Time: newest.Time}
	came, err := l.checkNewest(ctx, newest.Revision)
	if errors.Is(err, errNotInLog) && l.snapshotCoversTime(newest.Revision) {
		p.Path, err = l.PathTo(newest.Revision)
		p.Path.Snapshot = true
		return p, err
	}
	if errors.Is(err, errNotInLog) {
		return p, l.explainUncoveredTime()
	}
	if err != nil {
		return p, err
	}
	p.ArrivalOnly = came
	p.Path, err = l.PathTo(newest.Revision)
	return p, err
}

// newestBy is the last revision that is known to have been written by the time. The revision is 0 if there is none.
func (l timeline) newestBy(ctx context.Context) (report.Moment, error) {
	var newest report.Moment
	note := func(revision int64, at time.Time) {
		if !at.IsZero() && !at.After(l.t) && revision >= newest.Revision {
			newest = report.Moment{Revision: revision, Time: at}
		}
	}
	for _, f := range l.Fulls {
		note(f.Revision, f.Taken)
	}
	for _, m := range l.Moments {
		note(m.Revision, m.Time)
	}
	note(l.HeadRevision, l.Head)
	for _, s := range l.named {
		note(s.First, s.From)
		note(s.Last, s.Until)
	}
	last := -1
	for i, s := range l.Segments {
		if !s.From.After(l.t) {
			last = i
		}
	}
	if last < 0 {
		return newest, nil
	}
	err := l.readTimes(ctx, last, note)
	if errors.Is(err, ErrNoKey) && l.Segments[last].Last <= newest.Revision {
		return newest, nil // its name says enough, and a later copy may have the state
	}
	return newest, err
}

// readTimes passes on the times in the segment at an index. It fails if the clock has shown the wanted time twice.
func (l timeline) readTimes(ctx context.Context, index int, note func(revision int64, at time.Time)) error {
	s, now := l.Segments[index], clock.Now(ctx)
	isLater := func(at time.Time) bool { return at.After(l.t) && !isFuture(at, now) } // a future date is known to be wrong
	for _, before := range l.Segments[:index] {
		if before.Last < s.First && isLater(before.Until) && before.Until.Sub(s.From) >= ClockStep {
			return clockWentBack(l.t, before.First, s.First)
		}
	}
	later := Revision{}
	return ReadSegment(ctx, l.storage, s, Visitor{Revision: func(r Revision) error {
		if isLater(r.Time) && later.Number == 0 {
			later = r
		}
		if later.Number > 0 && !r.Time.After(l.t) && later.Time.Sub(r.Time) >= ClockStep {
			return clockWentBack(l.t, later.Number, r.Number)
		}
		note(r.Number, r.Time)
		return nil
	}})
}

// errNotInLog means that the log lacks the following revision, so its time is unknown.
var errNotInLog = errors.New("the next revision is not in the log")

// checkNewest verifies that a revision was the newest at the time: the next one was written later, or there was none.
// Came means that the time of the next revision is its arrival time.
func (l timeline) checkNewest(ctx context.Context, revision int64) (came bool, err error) {
	i := slices.IndexFunc(l.Segments, func(s Segment) bool { return s.First <= revision+1 && revision+1 <= s.Last })
	if i < 0 {
		if revision > 0 && l.isCompleteAt(revision) {
			return false, nil
		}
		return false, errNotInLog
	}
	var in *Stretch
	s := l.Segments[i]
	err = ReadSegment(ctx, l.storage, s, Visitor{Times: func(unsure []Stretch) {
		for _, u := range unsure {
			if u.First <= revision+1 && revision+1 <= u.Last {
				in = &u
			}
		}
	}})
	switch {
	case err != nil, in == nil:
		return false, err
	case !in.Came && in.After.Before(l.t):
		return false, l.explainUnknownTime(revision, *in)
	default:
		return in.Came, nil
	}
}

// isCompleteAt reports whether a revision was still the newest at the time, or later.
func (l timeline) isCompleteAt(revision int64) bool {
	has := func(r int64, at time.Time) bool { return r == revision && !at.Before(l.t) }
	next := slices.IndexFunc(l.Fulls, func(f Full) bool { return f.Revision > revision })
	isHead := func(name string) bool {
		r, at, ok := logname.ParseMark(logname.HeadDir, name)
		return ok && has(r, at) && next >= 0 && at.Before(l.Fulls[next].Taken) // otherwise its clock was ahead
	}
	return has(l.HeadRevision, l.Head) || slices.ContainsFunc(l.heads, isHead) ||
		slices.ContainsFunc(l.Moments, func(m report.Moment) bool { return has(m.Revision, m.Time) }) ||
		slices.ContainsFunc(l.Segments, func(s Segment) bool { return has(s.Last, s.Until) })
}

// snapshotCoversTime reports whether a scheduled snapshot represents the time, as the last thing stored by then. It
// does not if an archiver ran before the next copy, because its log would be more accurate.
func (l timeline) snapshotCoversTime(revision int64) bool {
	taken := func(revision int64) bool {
		return slices.ContainsFunc(l.Moments, func(m report.Moment) bool { return m.Revision == revision })
	}
	next := slices.IndexFunc(l.Fulls, func(f Full) bool { return f.Taken.After(l.t) })
	return taken(revision) && (next < 0 || taken(l.Fulls[next].Revision))
}

// explainUnknownTime is the error for a time at which it is unknown how much had been written.
func (l timeline) explainUnknownTime(revision int64, in Stretch) error {
	return &Unavailable{
		What: "the state at " + timeText(l.t),
		Why:  fmt.Sprintf("the times of revisions %d to %d were not recorded", revision+1, in.Last),
		// Both can be restored by their numbers.
		Before: &report.Moment{Revision: revision, Time: in.After}, After: &report.Moment{Revision: in.Last, Time: in.By},
	}
}

// explainUncoveredTime is the error for a time before the archive, after it, or in a hole.
func (l timeline) explainUncoveredTime() error {
	u := &Unavailable{What: "the state at " + timeText(l.t)}
	spans := l.Spans()
	for _, s := range spans {
		if !s.Until.After(l.t) {
			u.Before = &report.Moment{Revision: s.Last, Time: s.Until}
		}
		if s.From.After(l.t) && u.After == nil {
			u.After = &report.Moment{Revision: s.First, Time: s.From}
		}
	}
	newest, _ := l.newestState()
	switch {
	case len(spans) == 0:
		u.Why = "there is no full copy"
	case u.Before == nil:
		u.Why = "the archive begins after it"
	case u.After != nil:
		u.Why = report.Missing(u.Before.Revision+1, u.After.Revision-1)
	case newest > u.Before.Revision:
		u.Why = report.Missing(u.Before.Revision+1, newest)
	default:
		u.Why = "the archive ends before it"
	}
	return u
}

func clockWentBack(t time.Time, first, again int64) error {
	return Refuse(fmt.Errorf("the archiver's clock was set back, so %s occurred twice: near revision %d and near "+
		"revision %d. Specify a revision instead of a time", timeText(t), first, again))
}
