package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// backupGracePeriod is how long a named backup is always kept, because the caller may not know about it yet.
const backupGracePeriod = 24 * time.Hour

// NamedBackup is a named copy. Retention keeps the copy as long as this object is in the store.
type NamedBackup struct {
	Name string `json:"name"`
	// ID is the UID of the EtcdBackup. It distinguishes backups that reused a name.
	ID string `json:"id"`
	// Owner is the UID of the EtcdArchive. Only the owner releases the copy, so one from an earlier Kubernetes cluster
	// stays until an administrator deletes this object.
	Owner string `json:"owner,omitempty"`
	// Full is the object name of the copy.
	Full     string    `json:"full"`
	Revision int64     `json:"revision"`
	Time     time.Time `json:"time"`
}

func (n NamedBackup) objectName() string { return pointDir + n.Name + "/" + n.ID + describeSuffix }

// WriteNamedBackup gives a copy a name, once. Without an ID, the revision distinguishes it from others of the same
// name.
func WriteNamedBackup(ctx context.Context, storage store.Store, n NamedBackup) error {
	if strings.Contains(n.Name, "/") || n.Name == "" {
		return fmt.Errorf("%q is not a valid backup name", n.Name)
	}
	n.ID = cmp.Or(n.ID, strconv.FormatInt(n.Revision, 10))
	return writeJSON(ctx, storage, n.objectName(), n)
}

// FindNamedBackup returns the existing named copy with this name and ID, or nil.
func FindNamedBackup(ctx context.Context, storage store.Store, wanted NamedBackup) (*Taken, error) {
	if wanted.ID == "" {
		return nil, nil
	}
	lineages, err := Lineages(ctx, storage)
	if err != nil {
		return nil, err
	}
	for _, l := range lineages {
		idx, err := ReadIndex(ctx, store.Within(storage, l.ID))
		if err != nil {
			return nil, err
		}
		for _, n := range idx.Backups {
			if i := idx.findCopy(n.Full); n.objectName() == wanted.objectName() && i >= 0 {
				return &Taken{Lineage: l, Full: idx.Fulls[i], Time: n.Time}, nil
			}
		}
	}
	return nil, nil
}

// KeptBackups lists the named backups that an owner still wants.
type KeptBackups struct {
	Owner string
	IDs   []string
	// At is when the list was made; zero if it is current.
	At time.Time
}

// ReleaseNamedBackups removes the owner's named copies that are not kept, so that retention applies to them again.
// Invariant: a list says nothing about a backup that was taken after it.
func ReleaseNamedBackups(ctx context.Context, storage store.Store, kept KeptBackups, now time.Time) error {
	idx, err := ReadIndex(ctx, storage)
	if err != nil {
		return err
	}
	for _, n := range idx.Backups {
		released := n.Owner == kept.Owner && !slices.Contains(kept.IDs, n.ID) && n.Time.Before(cmp.Or(kept.At, now))
		recent := now.Sub(n.Time) < backupGracePeriod
		if !released || recent {
			continue
		}
		if err := storage.Delete(ctx, n.objectName()); errors.Is(err, store.ErrKept) {
			return nil // the name and its copy both remain
		} else if err != nil {
			return err
		}
	}
	return nil
}

// findCopy returns the position in Fulls of the copy with this name, or -1.
func (idx LineageIndex) findCopy(name string) int {
	return slices.IndexFunc(idx.Fulls, func(f Full) bool { return f.Name() == name })
}

func (idx LineageIndex) pathToNamed(n NamedBackup) (Path, error) {
	if i := idx.findCopy(n.Full); i >= 0 {
		return Path{Full: idx.Fulls[i], Revision: n.Revision}, nil
	}
	return idx.PathTo(n.Revision) // the copy is gone, but the log may lead there
}

// namesakes returns the states that a name can mean, oldest first: the newest backup of each EtcdArchive. A pipeline
// may reuse a name, but an EtcdArchive that is created again brings its EtcdBackups along, which then store later data.
func (idx LineageIndex) namesakes(name string) (found []NamedBackup) {
	owners, revisions := map[string]bool{}, map[int64]bool{}
	for _, n := range slices.Backward(idx.Backups) {
		if n.Name != name || owners[n.Owner] {
			continue
		}
		if !revisions[n.Revision] {
			found = slices.Insert(found, 0, n)
		}
		owners[n.Owner], revisions[n.Revision] = true, true
	}
	return found
}

// pathToBackup returns the path to the newest backup with this name, and the backup's time.
func (idx LineageIndex) pathToBackup(name string) (Path, time.Time, error) {
	for _, d := range idx.Unreadable {
		if strings.HasPrefix(d.Object, pointDir+name+"/") {
			return Path{}, time.Time{}, fmt.Errorf("the revision of backup %s is unknown: %w. Specify a revision or a time",
				name, d)
		}
	}
	var names []string
	for _, n := range slices.Backward(idx.Backups) {
		if n.Name != name {
			names = append(names, n.Name)
			continue
		}
		path, err := idx.pathToNamed(n)
		return path, n.Time, err
	}
	if len(names) == 0 {
		names = []string{"no other named backups"}
	}
	return Path{}, time.Time{}, Refuse(fmt.Errorf("backup %s does not exist; the archive has %s", name,
		joinAbridged(names, ", ")))
}
