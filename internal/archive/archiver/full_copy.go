package archiver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// retryCopy is how long after a full copy has failed the next one is taken.
const retryCopy = 30 * time.Second

// beginWithCopy stores a full copy, from which the log continues. If etcd has not yet compacted the revisions after the
// last archived one, the copy contains them all, and there is no gap.
func (a *Archiver) beginWithCopy(ctx context.Context, revision int64) error {
	path, remove := a.database()
	defer remove()
	f, err := a.copyTo(ctx, path, revision)
	if err != nil {
		return err
	}
	whole := a.last.Number == 0 || f.Compacted <= a.last.Number
	if whole && a.last.Number > 0 {
		if err := a.extract(ctx, path); err != nil {
			return err
		}
	}
	if err := archive.PushFull(ctx, a.pending(), f, path); err != nil {
		return err
	}
	a.outbox.wake()
	if !whole {
		a.Log.Warn("the archive has a gap", "after", a.last.Number, "until", f.Revision)
		a.report(func(s *archive.State) { s.Gaps++ })
	}
	if a.last, err = archive.RevisionIn(path, f.Revision); err != nil {
		return err
	}
	if f.Revision <= f.Compacted {
		a.last.Events = nil // some may be gone
	}
	a.last.Time = f.Taken
	a.witness.Skip(f.Revision)
	a.full, a.gap, a.due = f, "", ""
	a.note(copying, nil)
	return nil
}

// copyTo takes a full copy of the archived history. The cluster had already reached the revision, so a member with a
// lower one is lagging.
func (a *Archiver) copyTo(ctx context.Context, path string, revision int64) (archive.Full, error) {
	f, err := a.copyNow(ctx, path, revision, a.avoided)
	if err != nil {
		return f, err
	}
	a.Log.Info("took a full copy", "revision", f.Revision, "because", cmp.Or(a.gap, a.due))
	if a.last.Number == 0 {
		return f, nil
	}
	return f, a.compare(ctx, path, f)
}

func (a *Archiver) copyNow(ctx context.Context, path string, revision int64, avoided []string) (archive.Full, error) {
	f, err := archive.TakeFull(ctx, a.Client, path)
	if err != nil {
		return f, err
	}
	if f.Revision < revision {
		return f, fmt.Errorf("the member's snapshot ends at revision %d, but the cluster is at %d", f.Revision,
			revision)
	}
	if slices.Contains(avoided, f.Name()) {
		f.Sum, err = archive.RenewSum(path)
	}
	return f, err
}

// copied is the outcome of a copy that was taken while the log continued.
type copied struct {
	full archive.Full
	err  error
}

// copyBeside takes a full copy when one is due. The log continues meanwhile.
func (a *Archiver) copyBeside(ctx context.Context, w *watched) {
	if a.due == "" || w.copying {
		return
	}
	w.copying = true
	last, avoided, lineage := a.last, slices.Clone(a.avoided), a.lineage.ID
	a.Log.Info("taking a full copy", "because", a.due)
	w.group.Go(func() {
		f, err := a.copyWhile(ctx, last, avoided, lineage)
		if err != nil && !errors.Is(err, errOther) {
			a.note(copying, err)
			sleep(ctx, retryCopy)
		}
		w.copied <- copied{f, err}
	})
}

func (a *Archiver) copyWhile(
	ctx context.Context, last archive.Revision, avoided []string, lineage string,
) (archive.Full, error) {
	path, remove := a.database()
	defer remove()
	f, err := a.copyNow(ctx, path, last.Number, avoided)
	if err != nil {
		return f, err
	}
	has, err := archive.RevisionIn(path, last.Number)
	if err != nil {
		return f, err
	}
	if last.Number > f.Compacted && len(last.Events) > 0 && !sameEvents(has, last) {
		return f, fmt.Errorf("%w: revision %d has different content", errOther, last.Number)
	}
	return f, archive.PushFull(ctx, store.Within(a.outbox.local, lineage), f, path)
}

// adopt continues with a copy that was taken meanwhile, or leaves the copy due.
func (a *Archiver) adopt(c copied) error {
	if errors.Is(c.err, errOther) {
		return c.err
	}
	if c.err == nil {
		a.full, a.due = c.full, ""
		a.note(copying, nil)
		a.outbox.wake()
	}
	return nil
}

// compare checks whether a copy continues the archived history, because a cluster that was rolled back has the same ID.
// Whatever the copy still contains of the last segment must match. If etcd has compacted all of it, the copy starts
// another stretch of the same lineage, since nothing remains in a cluster that keeps overwriting the same keys.
func (a *Archiver) compare(ctx context.Context, path string, f archive.Full) error {
	if a.lastSegment.Last == 0 {
		return nil
	}
	other := 0
	err := datadir.View(path, func(tx *bolt.Tx) error {
		return a.readLast(ctx, func(r archive.Revision) error {
			other += r.Mismatches(tx, f.Compacted)
			return nil
		})
	})
	if err != nil {
		return err
	}
	if other > 0 {
		return fmt.Errorf("%w: in revisions %d to %d, %d events differ", errOther, a.lastSegment.First,
			a.lastSegment.Last, other)
	}
	return nil
}

// readLast reads the last segment, from the store or from the files that are not uploaded yet.
func (a *Archiver) readLast(ctx context.Context, each func(archive.Revision) error) error {
	v := archive.Visitor{Revision: each}
	err := archive.ReadSegment(ctx, a.pending(), a.lastSegment, v)
	if errors.Is(err, fs.ErrNotExist) {
		err = archive.ReadSegment(ctx, store.Within(a.Store, a.lineage.ID), a.lastSegment, v)
	}
	return err
}

// extract records the revisions in a copy that follow the last archived revision.
func (a *Archiver) extract(ctx context.Context, path string) error {
	return archive.RevisionsAfter(path, a.last.Number, func(r archive.Revision) error { return a.write(ctx, a.dated(r)) })
}
