package archive

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive/store"
)

// Lineage is one history of revisions. A new one begins when the cluster does not continue where the archive ends, for
// example after a restore or after the cluster was recreated. So nothing is ever overwritten.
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

func newLineage(cluster uint64, parent string, revision int64) Lineage {
	id := make([]byte, 4)
	_, _ = rand.Read(id) // it returns no error
	now := time.Now().UTC().Truncate(time.Millisecond)
	return Lineage{
		ID: now.Format(lineageTime) + "-" + hex.EncodeToString(id), Created: now, Cluster: cluster,
		Parent: parent, ParentRevision: revision,
	}
}

// Lineages returns the lineages in the store, oldest first. If the description of one is missing or damaged, its
// cluster ID is unknown and Created is derived from the folder name.
func Lineages(ctx context.Context, storage store.Store) ([]Lineage, error) {
	objects, err := storage.List(ctx, "")
	if err != nil {
		return nil, err
	}
	found := map[string]Lineage{}
	for _, o := range objects {
		id, name, _ := strings.Cut(o.Name, "/")
		created, is := createdOf(id)
		if _, known := found[id]; !known && is {
			found[id] = Lineage{ID: id, Created: created}
		}
		if name != lineageName {
			continue
		}
		var l Lineage
		err := readJSON(ctx, storage, o.Name, &l)
		if err != nil && !errors.As(err, new(*Damaged)) {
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

// own returns the last lineage of the archived cluster, because another cluster may write to the same folder. If there
// is none, it returns the last of all, which meet then leaves.
func (a *Archiver) own(ctx context.Context, lineages []Lineage) (Lineage, error) {
	now, err := a.ask(ctx)
	if err != nil {
		return Lineage{}, err
	}
	for _, l := range slices.Backward(lineages) {
		if l.Cluster == now.cluster {
			return l, nil
		}
	}
	return lineages[len(lineages)-1], nil
}

// meet requests the cluster's revision, and verifies that the lineage belongs to the responding cluster. It starts a
// lineage if there is none yet.
func (a *Archiver) meet(ctx context.Context) (revision int64, err error) {
	now, err := a.ask(ctx)
	if err != nil {
		return 0, err
	}
	known := len(a.last.Events) > 0 // so the watch shows whether it is the same history
	switch {
	case a.lineage.ID == "":
		err = a.begin(ctx, now.cluster)
	case a.lineage.Cluster == 0 && known && now.revision >= a.last.Number:
		a.lineage.Cluster = now.cluster // its description was lost
		err = a.describe(ctx, a.lineage)
	case a.lineage.Cluster != now.cluster || now.revision < a.last.Number:
		err = fmt.Errorf("%w: cluster %x is at revision %d", errOther, now.cluster, now.revision)
	}
	if err != nil {
		return 0, err
	}
	a.witness.begin(a.lineage.Cluster, a.last.Number, a.last.Time)
	a.witness.heard(now)
	return now.revision, nil
}

// ask returns the ID of the responding cluster and its revision, as known to a majority.
func (a *Archiver) ask(ctx context.Context) (reading, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	began := time.Now()
	r, err := a.Client.Get(ctx, "\x00", clientv3.WithCountOnly())
	if err != nil {
		return reading{}, fmt.Errorf("ask etcd for its revision: %w", err)
	}
	return reading{cluster: r.Header.ClusterId, revision: r.Header.Revision, began: began, ended: time.Now()}, nil
}

// askAlways sends a request every second, even while one is pending, because the next member may respond.
func (a *Archiver) askAlways(ctx context.Context) {
	var group sync.WaitGroup
	defer group.Wait()
	places := make(chan struct{}, int(askTimeout/askInterval))
	tick := time.NewTicker(askInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		select {
		case places <- struct{}{}:
			group.Go(func() {
				defer func() { <-places }()
				if now, err := a.ask(ctx); err == nil { // connecting to the cluster reports why it does not respond
					a.witness.heard(now)
				}
			})
		default: // no member has responded for a long time
		}
	}
}

// begin starts a lineage, whose parent is known already.
func (a *Archiver) begin(ctx context.Context, cluster uint64) error {
	a.lineage = newLineage(cluster, a.lineage.Parent, a.lineage.ParentRevision)
	a.Log.Info("starting a new history", "lineage", a.lineage.ID, "parent", a.lineage.Parent)
	return a.describe(ctx, a.lineage)
}

// describe stores the description of a lineage, unless it exists.
func (a *Archiver) describe(ctx context.Context, l Lineage) error {
	if err := writeJSON(ctx, a.outbox.local, l.ID+"/"+lineageName, l); err != nil {
		return err
	}
	a.outbox.wake()
	return nil
}

// leave closes the lineage. The next one names it as its parent.
func (a *Archiver) leave() {
	a.lineage = Lineage{Parent: a.lineage.ID, ParentRevision: a.last.Number}
	a.full, a.last, a.lastSegment, a.avoided, a.gap, a.due = Full{}, Revision{}, Segment{}, nil, "", ""
}
