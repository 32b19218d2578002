package archive

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"
)

// Taken is a copy that was asked for.
type Taken struct {
	Lineage Lineage
	Full    Full
	// Time is when the cluster had this state. The copy can be older: nothing was written since.
	Time time.Time
}

// Take stores a full copy of the cluster in the lineage that an archiver would go on with, or begins one as that does.
// Where nothing was written since the newest copy, that one is taken. By schedule means that no archiver runs beside
// it, and that the copy stands for the moments until the next one.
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
	// The lineage is told first: without it nobody finds the copy.
	if _, err := a.outbox.empty(ctx); err != nil {
		return Taken{}, err
	}
	a.due = "one was asked for"
	path, remove := a.database()
	defer remove()
	f, err := a.copyTo(ctx, path, revision)
	if err != nil {
		return Taken{}, err
	}
	store, at := Within(a.Store, a.lineage.ID), f.Taken
	if f.Revision == a.full.Revision && f.Authentication == a.full.Authentication {
		f = a.full
	} else if err := pushFull(ctx, store, f, path); err != nil {
		return Taken{}, err
	}
	if schedule {
		if err := a.storeLast(ctx, path, f); err != nil {
			return Taken{}, err
		}
		err = store.Create(ctx, markOf(momentDir, f.Revision, at), strings.NewReader("complete\n"))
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

// Prove brings a copy back from the store, starts an etcd on it, and writes down that it works.
func Prove(ctx context.Context, store Store, f Full, work string, rehearse Rehearsal) (Proof, error) {
	path := filepath.Join(work, "full.db")
	if err := fetchFull(ctx, store, f, path, false); err != nil {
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
	return p, writeJSON(ctx, store, p.name(), p)
}
