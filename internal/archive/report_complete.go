package archive

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/store"
)

// CompleteUntil returns the latest time up to which the point is known to have every write; zero if there is none. That
// can be long before Time: an archiver that is behind stores old revisions with recent dates.
func (p Point) CompleteUntil(ctx context.Context, folder store.Store) (time.Time, error) {
	idx, revision := p.index, p.Path.Revision
	logged, err := idx.loggedUntil(ctx, store.Within(folder, p.Lineage.ID), revision)
	if err != nil {
		return time.Time{}, err
	}
	idx.advanceHead(revision, logged)
	for _, f := range idx.Fulls {
		if fromEtcd := f.Size > 0 && !f.Folded; fromEtcd { // other copies have their date from the log
			idx.advanceHead(f.Revision, f.Taken)
		}
	}
	for _, n := range idx.Backups {
		idx.advanceHead(n.Revision, n.Time)
	}
	switch {
	case idx.HeadRevision != revision:
		return time.Time{}, nil
	case isFuture(idx.Head, clock.Now(ctx)):
		return time.Time{}, fmt.Errorf("the age of the archive is unknown, because its newest date, %s, is in the future: "+
			"check the clocks here and on the archiver's node", timeText(idx.Head))
	default:
		return idx.Head, nil
	}
}

// loggedUntil returns the earliest time at which the last revision of the log can have been written; zero if that is
// unknown. No later revision existed then.
func (idx LineageIndex) loggedUntil(ctx context.Context, storage store.Store, last int64) (time.Time, error) {
	for _, s := range idx.Segments {
		if s.Last != last {
			continue
		}
		until := s.Until
		err := ReadSegment(ctx, storage, s, Visitor{Times: func(unsure []Stretch) {
			if n := len(unsure) - 1; n >= 0 && unsure[n].Last == last {
				until = unsure[n].After
			}
		}})
		if !IsDamaged(err) { // a full copy may have replaced it
			return until, err
		}
	}
	return time.Time{}, nil
}
