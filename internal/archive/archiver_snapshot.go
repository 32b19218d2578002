package archive

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// Taken is an on-demand or scheduled copy.
type Taken struct {
	Lineage Lineage
	Full    Full
	// Time is when the cluster had this state. The copy is older if nothing was written since it was taken.
	Time time.Time
}

// Take stores a full copy of the cluster in the lineage that an archiver would continue or begin. If nothing was
// written since the newest copy, it reuses that copy. For a scheduled snapshot no archiver runs, and the copy
// represents all times until the next one.
func Take(ctx context.Context, o Options, schedule bool) (Taken, error) {
	a, err := New(o)
	if err != nil {
		return Taken{}, err
	}
	if err := a.resume(ctx); err != nil {
		return Taken{}, err
	}
	t, err := a.takeOne(ctx, schedule)
	if errors.Is(err, errOther) {
		a.leave()
		t, err = a.takeOne(ctx, schedule)
	}
	return t, err
}

func (a *Archiver) takeOne(ctx context.Context, schedule bool) (Taken, error) {
	revision, err := a.meet(ctx)
	if err != nil {
		return Taken{}, err
	}
	// The lineage is recorded first, because the copy cannot be found without it.
	if _, err := a.outbox.empty(ctx); err != nil {
		return Taken{}, err
	}
	a.due = "a backup was requested"
	path, remove := a.database()
	defer remove()
	f, err := a.copyTo(ctx, path, revision)
	if err != nil {
		return Taken{}, err
	}
	storage, at := store.Within(a.Store, a.lineage.ID), f.Taken
	if f.Revision == a.full.Revision && f.Authentication == a.full.Authentication {
		f = a.full
	} else if err := pushFull(ctx, storage, f, path); err != nil {
		return Taken{}, err
	}
	if schedule {
		if err := a.storeLast(ctx, path, f); err != nil {
			return Taken{}, err
		}
		err = storage.Create(ctx, markOf(momentDir, f.Revision, at), strings.NewReader("complete\n"))
	}
	return Taken{Lineage: a.lineage, Full: f, Time: at}, err
}

// storeLast writes down the last revision of a copy, by which the next copy, or an archiver, knows the history again.
func (a *Archiver) storeLast(ctx context.Context, path string, f Full) error {
	if f.Revision <= f.Compacted || a.lastSegment.Last == f.Revision {
		return nil // some of it may be gone, or it is known
	}
	last, err := revisionIn(path, f.Revision)
	if err != nil {
		return err
	}
	last.Time = f.Taken
	if err := errors.Join(a.write(ctx, last), a.seal(ctx)); err != nil {
		return err
	}
	_, err = a.outbox.empty(ctx)
	return err
}

// Prove downloads a copy, runs a restore test on it, and records the success.
func Prove(ctx context.Context, storage store.Store, f Full, work string, rehearse Rehearsal) (Proof, error) {
	path := filepath.Join(work, "full.db")
	if err := fetchFull(ctx, storage, f, path, false); err != nil {
		return Proof{}, err
	}
	whole := &folding{way: Way{Full: f, Revision: f.Revision}, base: path, chosen: newSelection()}
	if err := whole.choose(ctx); err != nil {
		return Proof{}, fmt.Errorf("read the copy of revision %d: %w", f.Revision, err)
	}
	p := Proof{Full: f.Name(), Revision: f.Revision, Keys: whole.chosen.keys}
	var err error
	if p.Etcd, err = rehearse(ctx, path, p.Revision, p.Keys); err != nil {
		return p, brokenCopy(f, err)
	}
	p.At = time.Now().UTC().Truncate(time.Millisecond)
	return p, writeJSON(ctx, storage, p.name(), p)
}
