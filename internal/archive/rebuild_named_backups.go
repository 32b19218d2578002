package archive

import (
	"context"
	"math/big"
	"slices"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// CheckNamedBackups reports which of the backups with these IDs cannot be restored. It downloads no copy.
// Invariant: a backup is missing only if the storage has answered.
func CheckNamedBackups(
	ctx context.Context, folder store.Store, keys FolderKeyChecks, ids []string,
) (*report.NamedBackups, error) {
	all, err := readLineages(ctx, folder)
	if err == nil && len(all) == 0 {
		err = confirmEmpty(ctx, folder)
	}
	if err != nil {
		return nil, err
	}
	found := &report.NamedBackups{Missing: new(big.Int), Locked: new(big.Int)}
	for i, id := range ids {
		l, backup, stored := findStored(all, id)
		if !stored {
			found.Missing.SetBit(found.Missing, i, 1)
			continue
		}
		locked, err := l.needsOtherKey(ctx, keys.Of(l.ID), backup)
		if err != nil {
			return nil, err
		}
		if locked {
			found.Locked.SetBit(found.Locked, i, 1)
		}
	}
	return found, nil
}

// findStored finds the backup with this ID, unless no intact object has its state.
func findStored(all []indexedLineage, id string) (_ indexedLineage, _ NamedBackup, stored bool) {
	for _, l := range all {
		if i := slices.IndexFunc(l.Backups, func(n NamedBackup) bool { return n.ID == id }); i >= 0 {
			_, err := l.WithoutDamaged().pathToNamed(l.Backups[i])
			return l, l.Backups[i], err == nil
		}
	}
	return indexedLineage{}, NamedBackup{}, false
}

// needsOtherKey reports whether every path to the backup has a locked object. Like a restore, it tries one after the
// other.
func (l indexedLineage) needsOtherKey(ctx context.Context, keys KeyChecks, n NamedBackup) (bool, error) {
	idx := l.WithoutDamaged()
	for {
		path, unavailable := idx.pathToNamed(n)
		if unavailable != nil {
			return true, nil //nolint:nilerr // no path is left
		}
		locked, err := keys.findLocked(ctx, l.storage, path.baseNames())
		if err == nil && len(locked) == 0 {
			locked, err = keys.findLocked(ctx, l.storage, namesOf(path.Segments))
		}
		if err != nil || len(locked) == 0 {
			return false, err
		}
		idx = idx.withoutObjects(locked...)
	}
}
