package archive

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// Lineage is one unbroken sequence of revisions. A new one begins when the cluster does not continue where the archive
// ends, for example after a restore or after the cluster was recreated. So nothing is ever overwritten.
type Lineage struct {
	// ID is the name of the lineage's folder.
	ID      string    `json:"id"`
	Created time.Time `json:"created"`
	// Cluster is etcd's cluster ID.
	Cluster uint64 `json:"cluster"`
	// Parent is the previous lineage, and ParentRevision is its last revision. Both are empty for the first lineage.
	Parent         string `json:"parent,omitempty"`
	ParentRevision int64  `json:"parentRevision,omitempty"`
}

// NewLineage returns a lineage that begins now, after the given revision of its parent.
func NewLineage(cluster uint64, parent string, revision int64, now time.Time) Lineage {
	id := make([]byte, 4)
	_, _ = rand.Read(id) // it returns no error
	now = now.UTC().Truncate(time.Millisecond)
	return Lineage{
		ID: now.Format(lineageTime) + "-" + hex.EncodeToString(id), Created: now, Cluster: cluster,
		Parent: parent, ParentRevision: revision,
	}
}

// WriteLineage stores the description of a lineage, unless it exists.
func WriteLineage(ctx context.Context, storage store.Store, l Lineage) error {
	return writeJSON(ctx, storage, l.ID+"/"+lineageName, l)
}

// Lineages returns the lineages in the store, oldest first. If the description of one is missing or damaged, its
// cluster ID is unknown and Created is derived from the folder name.
func Lineages(ctx context.Context, storage store.Store) ([]Lineage, error) {
	objects, err := storage.List(ctx, "", skipSummarized())
	if err != nil {
		return nil, err
	}
	return lineagesIn(ctx, storage, objects)
}

func lineagesIn(ctx context.Context, storage store.Store, objects []store.Object) ([]Lineage, error) {
	found := map[string]Lineage{}
	for _, o := range objects {
		id, name, _ := strings.Cut(o.Name, "/")
		created, is := createdOf(id)
		if _, known := found[id]; !known && is && !isDeniedMark(o.Name) {
			found[id] = Lineage{ID: id, Created: created}
		}
		if name != lineageName {
			continue
		}
		var l Lineage
		err := readJSON(ctx, storage, o.Name, &l)
		if err != nil && !IsDamaged(err) {
			return nil, err
		}
		if err == nil && l.ID == id {
			found[id] = l
		}
	}
	return slices.SortedFunc(maps.Values(found), func(a, b Lineage) int {
		return cmp.Or(a.Created.Compare(b.Created), strings.Compare(a.ID, b.ID))
	}), nil
}

// lineageTime is the format of the start time in a lineage's name.
const lineageTime = "20060102-150405"

func createdOf(id string) (time.Time, bool) {
	if len(id) <= len(lineageTime) {
		return time.Time{}, false
	}
	created, err := time.Parse(lineageTime, id[:len(lineageTime)])
	return created, err == nil
}
