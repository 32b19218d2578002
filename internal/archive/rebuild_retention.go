package archive

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// Upkeep says how to maintain a lineage.
type Upkeep struct {
	Lineage
	// Current means that it may be the running cluster's, so that its newest copy is tested in each run.
	Current bool
	// Superseded means that no restore of the newest state can choose it. A rival that has stopped is neither.
	Superseded bool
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
	candidates := findCandidates(all)
	stopped := func(l indexedLineage) bool { return !clock.Now(ctx).Before(l.activeUntil()) }
	inUse := slices.DeleteFunc(slices.Clone(candidates), stopped) // no archiver would repair the others
	if len(inUse) == 0 {
		inUse = candidates
	}
	var plan []Upkeep
	for _, l := range all {
		same := func(c indexedLineage) bool { return c.ID == l.ID }
		plan = append(plan, Upkeep{
			Lineage: l.Lineage, Window: window,
			Current: slices.ContainsFunc(inUse, same), Superseded: !slices.ContainsFunc(candidates, same),
		})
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
