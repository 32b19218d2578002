package archive

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// Expire deletes the objects that neither the retention window nor a named backup needs, and returns their number.
func Expire(ctx context.Context, storage store.Store, now time.Time, window time.Duration) (int, error) {
	c, err := ReadCatalog(ctx, storage)
	if err != nil {
		return 0, err
	}
	if c, err = c.CheckCopies(ctx, storage); err != nil {
		return 0, err
	}
	proofs, err := readProofs(ctx, storage)
	if err != nil {
		return 0, err
	}
	names := c.expired(proofs, now.Add(-window))
	for i, name := range names {
		if err := storage.Delete(ctx, name); errors.Is(err, store.ErrKept) {
			return i, nil
		} else if err != nil {
			return i, err
		}
	}
	return len(names), nil
}

// expired are the objects that no moment from begin on needs, in the order in which they can be deleted. The state at
// begin is rebuilt from the newest full copy before it. Invariant: that copy is proven, so that nothing is deleted
// before what replaces it is known to work. Copies with a name stay.
func (c Catalog) expired(proofs []report.Proof, begin time.Time) []string {
	kept, first := c.spared(), c.firstNeeded(proofs, begin)
	var names []string
	for _, f := range c.Fulls {
		if f.Revision < first.Revision && !slices.Contains(kept, f.Name()) {
			names = append(names, f.description(), f.Name()) // without a description it is not recognized as a copy
		}
	}
	for _, s := range c.Segments {
		if s.Last <= first.Revision {
			names = append(names, s.Name())
		}
	}
	for _, p := range proofs {
		if p.Revision < first.Revision && !slices.Contains(kept, p.Full) {
			names = append(names, proofName(p))
		}
	}
	for _, m := range c.Moments {
		if m.Revision < first.Revision {
			names = append(names, logname.Mark(momentDir, m.Revision, m.Time))
		}
	}
	for _, name := range c.Marked {
		if slices.Contains(names, name) {
			names = append(names, damagedDir+name)
		}
	}
	return append(names, c.outdatedMarks()...)
}

// outdatedMarks are all heads and marks of archivers except the newest of each.
func (c Catalog) outdatedMarks() []string {
	names := slices.Clone(c.heads[:max(0, len(c.heads)-1)])
	for _, w := range c.writers[:max(0, len(c.writers)-1)] {
		names = append(names, w.name())
	}
	return names
}

// spared are the names of the copies that retention leaves.
func (c Catalog) spared() []string {
	var names []string
	for _, n := range c.Points {
		names = append(names, n.Full)
	}
	if slices.ContainsFunc(c.Unread, func(d *Damaged) bool { return strings.HasPrefix(d.Object, pointDir) }) {
		names = append(names, namesOf(c.Fulls)...) // any of them may be the one with that name
	}
	return names
}

// firstNeeded is the newest proven copy before a time that a restore would use. A locked copy counts only in a history
// that ended before that time and has no other, which would otherwise never shrink.
func (c Catalog) firstNeeded(proofs []report.Proof, begin time.Time) (first Full) {
	if len(c.unlocked().Fulls) > 0 || c.lastWritten().After(begin) {
		c = c.unlocked()
	}
	for _, f := range c.Sound().Fulls {
		source := c.sourceAt(f.Revision)
		current := !f.predates(source) && f.Authentication >= source.Authentication // unknown without a description
		proven := slices.ContainsFunc(proofs, func(p report.Proof) bool { return p.Full == f.Name() })
		if proven && current && !f.Taken.IsZero() && !f.Taken.After(begin) {
			first = f
		}
	}
	return first
}
