package archive

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// Upkeep says how to maintain a lineage.
type Upkeep struct {
	Lineage
	// Current means that it may be the running cluster's, so that its newest copy is tested in each run.
	Current bool
	// Window is how far back it must stay restorable.
	Window time.Duration
}

// PlanUpkeep returns the upkeep of each lineage in a folder, oldest first.
func PlanUpkeep(ctx context.Context, storage store.Store, window time.Duration) ([]Upkeep, error) {
	all, err := readLineages(ctx, storage)
	if err != nil {
		return nil, err
	}
	var tests []time.Time
	for _, l := range all {
		proofs, err := l.readProofs(ctx, l.storage)
		if err != nil {
			return nil, err
		}
		for _, p := range proofs {
			tests = append(tests, p.At)
		}
	}
	window += unusualPauses(tests, clock.Now(ctx), window)
	inUse := findCandidates(all)
	stopped := func(l indexedLineage) bool { return !clock.Now(ctx).Before(l.activeUntil()) }
	if active := slices.DeleteFunc(slices.Clone(inUse), stopped); len(active) > 0 {
		inUse = active // no archiver would repair the others
	}
	var plan []Upkeep
	for _, l := range all {
		current := slices.ContainsFunc(inUse, func(c indexedLineage) bool { return c.ID == l.ID })
		plan = append(plan, Upkeep{Lineage: l.Lineage, Current: current, Window: window})
	}
	return plan, nil
}

// unusualPauses returns the length of the pauses between restore tests in the window that their schedule does not
// explain. Invariant: that time does not count for retention, because a clock that jumps ahead looks the same.
func unusualPauses(tests []time.Time, now time.Time, window time.Duration) (total time.Duration) {
	const longDay, longWeekend = 30 * time.Hour, 80 * time.Hour
	var pauses []time.Duration
	slices.SortFunc(tests, time.Time.Compare)
	for _, at := range slices.Backward(tests) {
		if at.Before(now) {
			pauses = append(pauses, now.Sub(at))
			now = at
		}
	}
	usual := max(longDay, min(longWeekend, window/2))
	if recent := pauses[:min(len(pauses), 5)]; len(recent) > 1 { // the schedule may have changed
		median := slices.Sorted(slices.Values(recent))[(len(recent)-1)/2]
		usual = max(usual, 2*median)
	}
	for _, pause := range pauses {
		if pause <= usual {
			window -= pause
		} else if window > 0 {
			total += pause
		}
	}
	return total
}

// Expire deletes the objects that neither the retention window nor a named backup needs, and returns their number. It
// stops with store.ErrKept at the first one that the store keeps.
func Expire(ctx context.Context, storage store.Store, k KeyChecks, now time.Time, window time.Duration) (int, error) {
	deleted, err := expireListed(ctx, storage, k, now, window)
	if !slices.ContainsFunc(deleted, isSummary) {
		return len(deleted), err
	}
	summarized, err := expireListed(ctx, storage, k, now, window)
	return len(deleted) + len(summarized), err
}

func expireListed(
	ctx context.Context, storage store.Store, k KeyChecks, now time.Time, window time.Duration,
) ([]string, error) {
	idx, err := ReadIndex(ctx, storage)
	if err != nil {
		return nil, err
	}
	if idx, err = idx.CheckCopies(ctx, storage, k); err != nil {
		return nil, err
	}
	proofs, err := idx.readProofs(ctx, storage)
	if err != nil {
		return nil, err
	}
	names := idx.expiredObjects(proofs, now.Add(-window), now)
	for i, name := range names {
		if isSummary(name) {
			name = deniedDir + name
		}
		if err := storage.Delete(ctx, name); err != nil {
			return names[:i], err
		}
	}
	return names, nil
}

// expiredObjects returns the objects that are not needed to restore any time since begin, in the order in which they
// can be deleted. The state at begin is rebuilt from the newest full copy before it. Invariant: that copy is proven, so
// that nothing is deleted before what replaces it is known to work. Copies with a name stay.
func (idx LineageIndex) expiredObjects(proofs []report.Proof, begin, now time.Time) []string {
	kept := idx.retainedCopies()
	first := idx.firstNeeded(proofs, begin, now)
	var names []string
	for _, f := range idx.Fulls {
		if f.Revision < first.Revision && !slices.Contains(kept, f.Name()) {
			names = append(names, f.descriptionName(), f.Name()) // without a description it is not recognized as a copy
		}
	}
	for _, s := range idx.Segments {
		if s.Last <= first.Revision {
			names = append(names, s.Name())
		}
	}
	for _, p := range proofs {
		copyExpires := p.Revision < first.Revision && !slices.Contains(kept, p.Full)
		if copyExpires || isOutdated(p, proofs, begin, now) {
			names = append(names, proofName(p))
		}
	}
	for i, m := range idx.Moments {
		later := idx.Moments[i+1:]
		repeatedBeforeWindow := len(later) > 0 && later[0].Revision == m.Revision && later[0].Time.Before(begin)
		if m.Revision < first.Revision || repeatedBeforeWindow {
			names = append(names, logname.Mark(momentDir, m.Revision, m.Time))
		}
	}
	for _, name := range idx.Marked {
		if slices.Contains(names, name) {
			names = append(names, damagedDir+name)
		}
	}
	return append(names, idx.outdatedMarks(first.Revision)...)
}

// isOutdated reports whether a proof has a wrong date, or the same copy passed another test by a time.
// Invariant: no proof from the future stays. If the clock jumped there again, it would look like a regular test.
func isOutdated(p report.Proof, proofs []report.Proof, by, now time.Time) bool {
	return isFuture(p.At, now) || slices.ContainsFunc(proofs, func(later report.Proof) bool {
		return later.Full == p.Full && later.At.After(p.At) && !later.At.After(by)
	})
}

// outdatedMarks are all heads and marks of archivers except the newest of each. The head before a gap stays too, from
// the first revision on, because nothing else shows how long its revision was the newest.
func (idx LineageIndex) outdatedMarks(first int64) (names []string) {
	logged := idx.loggedSpans()
	for i, name := range idx.heads[:max(0, len(idx.heads)-1)] {
		revision, _, isHead := logname.ParseMark(logname.HeadDir, name)
		next, _, _ := logname.ParseMark(logname.HeadDir, idx.heads[i+1])
		continues := func(s query.Span) bool { return s.First <= revision+1 && revision+1 <= s.Last }
		lastOfRevision := isHead && revision != next
		precedesGap := lastOfRevision && revision >= first && !slices.ContainsFunc(logged, continues)
		if !precedesGap {
			names = append(names, name)
		}
	}
	for _, w := range idx.writers[:max(0, len(idx.writers)-1)] {
		names = append(names, w.objectName())
	}
	return names
}

// retainedCopies returns the names of the copies that named backups exempt from retention.
func (idx LineageIndex) retainedCopies() []string {
	var names []string
	for _, n := range idx.Backups {
		names = append(names, n.Full)
	}
	if slices.ContainsFunc(idx.Unreadable, func(d *Damaged) bool { return strings.HasPrefix(d.Object, pointDir) }) {
		names = append(names, namesOf(idx.Fulls)...) // any of them may be the one with that name
	}
	return names
}

// firstNeeded is the newest proven copy before a time that a restore would use. A locked copy counts only in a lineage
// that ended before that time and has no other, which would otherwise never shrink.
// Invariant: the date of one copy, from a clock that was behind, expires nothing. Its proof and all earlier copies
// must be that old too.
func (idx LineageIndex) firstNeeded(proofs []report.Proof, begin, now time.Time) (first Full) {
	if len(idx.withoutLocked().Fulls) > 0 || idx.lastWritten().After(begin) {
		idx = idx.withoutLocked()
	}
	var taken time.Time
	for _, f := range idx.WithoutDamaged().Fulls {
		if f.Taken.After(taken) && !isFuture(f.Taken, now) {
			taken = f.Taken
		}
		source := idx.sourceAt(f.Revision)
		current := !f.isOutdatedBy(source) && f.Authentication >= source.Authentication // unknown without a description
		proven := slices.ContainsFunc(proofs, func(p report.Proof) bool {
			return !p.At.After(begin) && p.Full == f.Name()
		})
		beforeWindow := !f.Taken.IsZero() && !taken.After(begin)
		if proven && current && beforeWindow {
			first = f
		}
	}
	return first
}
