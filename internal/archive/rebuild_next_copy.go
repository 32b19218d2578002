package archive

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

func proofName(p report.Proof) string {
	return fmt.Sprintf("%s%016d-%013d%s", proofDir, p.Revision, p.At.UnixMilli(), describeSuffix)
}

func brokenCopy(f Full, err error) error {
	return fmt.Errorf("the copy of revision %d failed its restore test: %w", f.Revision, err)
}

// ErrNothingNew means that there are no new revisions to build a full copy from.
var ErrNothingNew = errors.New("the log has no new revisions")

// RestoreTest starts etcd on a snapshot and returns the etcd version, or an error if etcd does not serve the
// snapshot's data.
type RestoreTest func(ctx context.Context, snapshot string, revision int64, keys int) (etcd string, err error)

// Advance builds and verifies the next full copy of a lineage from the newest copy and the log, without contacting the
// cluster. It uses the newest revision for which the members reported a hash, or else the last revision. If nothing was
// written since the newest copy, it verifies that copy, but one that has passed before only if again is set.
func Advance(
	ctx context.Context, storage store.Store, work string, test RestoreTest, again bool,
) (p report.Proof, err error) {
	err = AvoidDamaged(ctx, storage, func() (err error) {
		p, err = advance(ctx, storage, work, test, again)
		return err
	})
	return p, err
}

func advance(
	ctx context.Context, storage store.Store, work string, test RestoreTest, again bool,
) (report.Proof, error) {
	c, err := ReadCatalog(ctx, storage)
	if err != nil {
		return report.Proof{}, err
	}
	if last := c.highest(); again && c.restores(last) && !c.Sound().restores(last) {
		return report.Proof{}, fmt.Errorf("the newest state cannot be restored until the archiver has replaced what is "+
			"damaged: %s", listed(slices.DeleteFunc(c.Marked, isSummary), ", "))
	}
	if c, err = (KeyChecks{}).check(ctx, storage, c.Sound(), 0); err != nil {
		return report.Proof{}, err
	}
	newest, found := c.Base()
	switch {
	case !found && len(c.Locked) > 0:
		return report.Proof{}, fmt.Errorf("no restore test is possible: %w", ErrNoKey)
	case !found:
		return report.Proof{}, errors.New("the archive has no full copy yet")
	}
	path, expected, err := c.unlocked().next(ctx, storage, newest)
	switch {
	case errors.Is(err, ErrNothingNew) && again:
		return Prove(ctx, storage, newest, work, test)
	case errors.Is(err, ErrNothingNew):
		return c.proveOnce(ctx, storage, newest, work, test)
	case err != nil:
		return report.Proof{}, err
	}
	return c.storeNext(ctx, storage, path, expected, work, test)
}

// storeNext builds the copy at the end of a path, tests it, and stores it with its proof.
func (c Catalog) storeNext(
	ctx context.Context, storage store.Store, path Path, expected *Hash, work string, test RestoreTest,
) (report.Proof, error) {
	base, out := filepath.Join(work, "full.db"), filepath.Join(work, "next.db")
	if err := fetchFull(ctx, storage, path.Full, base, false); err != nil {
		return report.Proof{}, err
	}
	folded, err := (&folding{storage: storage, path: path, base: base, expected: expected, fresh: true}).fold(ctx, out)
	if err != nil {
		return report.Proof{}, err
	}
	next, err := describe(out)
	if err != nil {
		return report.Proof{}, err
	}
	if next.Sum, err = checkSum(out); err != nil {
		return report.Proof{}, err
	}
	if next, err = AvoidName(ctx, storage, next, out, c.Marked); err != nil {
		return report.Proof{}, err
	}
	next.Folded, next.Etcd, next.Taken, next.SourceTaken = true, path.Full.Etcd, path.until(), path.Full.sourceTaken()
	p := report.Proof{Full: next.Name(), Revision: next.Revision, Keys: folded.Keys, Hash: folded.Proven}
	if test != nil {
		if p.Etcd, err = test(ctx, out, next.Revision, folded.Keys); err != nil {
			return p, brokenCopy(next, err)
		}
	}
	if err := PushFull(ctx, storage, next, out); err != nil {
		return p, err
	}
	if err := fetchFull(ctx, storage, next, base, false); err != nil { // older ones are deleted on the word of this proof
		return p, err
	}
	p.At = clock.Now(ctx).UTC().Truncate(time.Millisecond)
	return p, writeJSON(ctx, storage, proofName(p), p)
}

// proveOnce proves the newest full copy, unless that was done: it came from a member, and nothing was written since.
func (c Catalog) proveOnce(
	ctx context.Context, storage store.Store, newest Full, work string, test RestoreTest,
) (report.Proof, error) {
	proofs, err := c.readProofs(ctx, storage)
	if err != nil {
		return report.Proof{}, err
	}
	if test == nil || slices.ContainsFunc(proofs, func(p report.Proof) bool { return p.Full == newest.Name() }) {
		return report.Proof{}, ErrNothingNew
	}
	return Prove(ctx, storage, newest, work, test)
}

// until is when the last revision of the path came.
func (w Path) until() time.Time {
	if n := len(w.Segments); n > 0 {
		return w.Segments[n-1].Until
	}
	return w.Full.Taken
}

// next is the path to the next full copy, and the hash that it has to have.
func (c Catalog) next(ctx context.Context, storage store.Store, newest Full) (Path, *Hash, error) {
	chain, last := c.after(newest.Revision)
	if last == newest.Revision {
		return Path{}, nil, ErrNothingNew
	}
	var expected *Hash
	for _, s := range slices.Backward(chain) {
		err := ReadSegment(ctx, storage, s, Visitor{Hash: func(h Hash) {
			if h.Revision > newest.Revision && h.Revision <= last && h.Compacted >= newest.Compacted {
				expected = &h
			}
		}})
		if err != nil {
			return Path{}, nil, err
		}
		if expected != nil {
			last = expected.Revision
			break
		}
	}
	path, err := c.To(last)
	return path, expected, err
}

// Prove downloads a copy, runs a restore test on it, and records the success.
func Prove(ctx context.Context, storage store.Store, f Full, work string, test RestoreTest) (report.Proof, error) {
	base := filepath.Join(work, "full.db")
	if err := fetchFull(ctx, storage, f, base, false); err != nil {
		return report.Proof{}, err
	}
	whole := &folding{path: Path{Full: f, Revision: f.Revision}, base: base, chosen: newSelection(work)}
	defer whole.chosen.seen.Close()
	if err := whole.choose(ctx); err != nil {
		return report.Proof{}, fmt.Errorf("read the copy of revision %d: %w", f.Revision, err)
	}
	p := report.Proof{Full: f.Name(), Revision: f.Revision, Keys: whole.chosen.keys}
	var err error
	if p.Etcd, err = test(ctx, base, p.Revision, p.Keys); err != nil {
		return p, brokenCopy(f, err)
	}
	p.At = clock.Now(ctx).UTC().Truncate(time.Millisecond)
	return p, writeJSON(ctx, storage, proofName(p), p)
}

// readProofs returns the newest proof last.
func (c Catalog) readProofs(ctx context.Context, storage store.Store) ([]report.Proof, error) {
	var proofs []report.Proof
	for _, name := range c.proofs {
		var p report.Proof
		err := readJSON(ctx, storage, name, &p)
		if err != nil && !errors.As(err, new(*Damaged)) {
			return nil, err
		}
		if err == nil { // what cannot be read proves nothing
			proofs = append(proofs, p)
		}
	}
	sortByDate(proofs, func(p report.Proof) time.Time { return p.At }, clock.Now(ctx))
	return proofs, nil
}
