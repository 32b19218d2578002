package archive

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/store"
)

// maxListings bounds the attempts to list a lineage. Each further one means that a copy or a range of the log appeared
// or disappeared. New writes and merges do not count.
const maxListings = 30

// errChanging is a temporary error: the archive changed during a read.
var errChanging = errors.New("the archive changed while it was read, so try again")

// ReadIndex lists the objects of a lineage, and replaces the avoided summaries with the objects that they stand for.
func ReadIndex(ctx context.Context, storage store.Store, avoided ...string) (LineageIndex, error) {
	storage = CacheDescriptions(storage)
	return listUntilAgreed(nil, LineageIndex.agreesWith, func() (LineageIndex, error) {
		objects, err := storage.List(ctx, "", skipSummarized(avoided...))
		if err != nil {
			return LineageIndex{}, err
		}
		return newIndex(ctx, storage, objects)
	})
}

// listUntilAgreed repeats a listing. Before is the caller's previous one, or nil.
//
// A listing takes many requests. It can pass the place of a merged segment or a new copy just before that is stored,
// and reach the objects that it replaces just after they are deleted. It would then show an older state as the newest.
// Invariant: a listing is used only if it agrees with the one before it.
func listUntilAgreed[T any](before *T, agree func(now, before T) bool, list func() (T, error)) (none T, _ error) {
	for range maxListings {
		now, err := list()
		if err != nil || (before != nil && agree(now, *before)) {
			return now, err
		}
		before = &now
	}
	return none, errChanging
}

// agreesWith reports whether an index has the same states as an earlier one, except that the log may have grown.
func (idx LineageIndex) agreesWith(before LineageIndex) bool {
	log, earlier := idx.loggedSpans(), before.loggedSpans()
	if n := len(log) - 1; n >= 0 && len(log) == len(earlier) {
		log[n].Last = min(log[n].Last, earlier[n].Last)
	}
	return slices.Equal(log, earlier) && slices.Equal(namesOf(idx.Fulls), namesOf(before.Fulls)) &&
		len(idx.Backups) == len(before.Backups) &&
		idx.canRestore(idx.lastRevision()) == before.canRestore(before.lastRevision())
}

func (idx LineageIndex) canRestore(revision int64) bool {
	_, err := idx.PathTo(revision)
	return err == nil
}

func namesOf[T interface{ Name() string }](objects []T) []string {
	names := make([]string, len(objects))
	for i, o := range objects {
		names[i] = o.Name()
	}
	return names
}

// readWithFallback repeats a read without each object that turns out to be unusable. If one has vanished, it lists the
// lineage again, because maintenance stores a replacement before it deletes anything.
func (idx LineageIndex) readWithFallback(
	ctx context.Context, storage store.Store, read func(LineageIndex) error,
) error {
	var avoided []string
	var cause *Damaged
	for {
		err := read(idx.withoutObjects(avoided...))
		if cause != nil && isUnavailable(err) {
			return cause.explainUnavailable(err)
		}
		d, is := errors.AsType[*Damaged](err)
		if !is || slices.Contains(avoided, d.Object) {
			return err
		}
		if avoided = append(avoided, d.Object); !isSummary(d.Object) && (cause == nil || !errors.Is(cause, ErrNoKey)) {
			cause = d
		}
		if errors.Is(d, fs.ErrNotExist) {
			if idx, err = ReadIndex(ctx, storage, avoided...); err != nil {
				return err
			}
		}
	}
}

// confirmEmpty returns an error unless a folder in which no lineage was found really has no backups. A cluster may
// start without data based on this result.
func confirmEmpty(ctx context.Context, storage store.Store) error {
	objects, err := storage.List(ctx, "", nil)
	if err != nil {
		return err
	}
	for _, o := range objects {
		if isDeniedMark(o.Name) {
			continue
		}
		if _, begun := createdOf(o.Name); begun {
			return errChanging
		}
		if strings.HasSuffix(o.Name, fullSuffix) || strings.HasSuffix(o.Name, logname.SegmentSuffix) {
			return Refuse(fmt.Errorf("the folder has backups, such as %s, but not directly in a lineage: check the prefix "+
				"and the folder", o.Name))
		}
	}
	// The S3 client takes any web page for an empty listing. Amazon may answer 403 for an object that does not exist.
	object, err := storage.Open(ctx, "does-not-exist")
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, store.ErrRefused):
		return nil
	case err == nil:
		err = errors.Join(errors.New("it returns an object that does not exist"), object.Close())
	}
	return fmt.Errorf("the storage does not confirm that the folder is empty, so check its endpoint: %w", err)
}
