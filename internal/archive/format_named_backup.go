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

// settled is how long a named point is always kept, because the caller may not know about it yet.
const settled = 24 * time.Hour

// Named is a named copy. Retention keeps the copy as long as this object is in the store.
type Named struct {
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

func (n Named) object() string { return pointDir + n.Name + "/" + n.ID + describeSuffix }

// Keep gives a copy a name, once. Without an ID, the revision distinguishes it from others of the same name.
func Keep(ctx context.Context, storage store.Store, n Named) error {
	if strings.Contains(n.Name, "/") || n.Name == "" {
		return fmt.Errorf("%q is not a valid backup name", n.Name)
	}
	n.ID = cmp.Or(n.ID, strconv.FormatInt(n.Revision, 10))
	return writeJSON(ctx, storage, n.object(), n)
}

// Recall returns the existing named copy with this name and ID, or nil.
func Recall(ctx context.Context, storage store.Store, wanted Named) (*Taken, error) {
	if wanted.ID == "" {
		return nil, nil
	}
	lineages, err := Lineages(ctx, storage)
	if err != nil {
		return nil, err
	}
	for _, l := range lineages {
		c, err := ReadCatalog(ctx, store.Within(storage, l.ID))
		if err != nil {
			return nil, err
		}
		for _, n := range c.Points {
			if i := c.full(n.Full); n.object() == wanted.object() && i >= 0 {
				return &Taken{Lineage: l, Full: c.Fulls[i], Time: n.Time}, nil
			}
		}
	}
	return nil, nil
}

// Release removes the owner's named copies whose IDs are not listed as kept, so that retention applies to them again.
func Release(ctx context.Context, storage store.Store, owner string, kept []string, now time.Time) error {
	c, err := ReadCatalog(ctx, storage)
	if err != nil {
		return err
	}
	for _, n := range c.Points {
		if n.Owner != owner || slices.Contains(kept, n.ID) || now.Sub(n.Time) < settled {
			continue
		}
		if err := storage.Delete(ctx, n.object()); errors.Is(err, store.ErrKept) {
			return nil // it stays, and its copy with it
		} else if err != nil {
			return err
		}
	}
	return nil
}

// full is the place of a copy among all, by its name; -1 when it is not there.
func (c Catalog) full(name string) int {
	return slices.IndexFunc(c.Fulls, func(f Full) bool { return f.Name() == name })
}

// named is the path to the newest point with a name.
func (c Catalog) named(name string) (Path, time.Time, error) {
	for _, d := range c.Unread {
		if strings.HasPrefix(d.Object, pointDir+name+"/") {
			return Path{}, time.Time{}, fmt.Errorf("the revision of backup %s is unknown: %w. Specify a revision or a time",
				name, d)
		}
	}
	var names []string
	for _, n := range slices.Backward(c.Points) {
		if n.Name != name {
			names = append(names, n.Name)
			continue
		}
		if i := c.full(n.Full); i >= 0 {
			return Path{Full: c.Fulls[i], Revision: n.Revision}, n.Time, nil
		}
		path, err := c.To(n.Revision) // the copy is gone, but the log may lead there
		return path, n.Time, err
	}
	if len(names) == 0 {
		names = []string{"no other named backups"}
	}
	return Path{}, time.Time{}, Refuse(fmt.Errorf("backup %s does not exist; the archive has %s", name,
		listed(names, ", ")))
}
