package archive

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

// Target says which state is wanted: that of a revision, of a time, or of a named point; the newest where none is
// given.
type Target struct {
	// Lineage is needed only where several can be meant.
	Lineage  string
	Revision int64
	Time     time.Time
	Name     string
}

// Flags read a target from a command line.
func (t *Target) Flags(fs *flag.FlagSet) {
	fs.StringVar(&t.Lineage, "lineage", "", "the history that is meant, where several have such a state")
	fs.Int64Var(&t.Revision, "revision", 0, "revision whose state is wanted; default: the newest")
	fs.StringVar(&t.Name, "backup", "", "name of the EtcdBackup whose state is wanted")
	fs.Func("time", "time whose state is wanted, as in 2026-01-31T12:00:00Z", func(s string) (err error) {
		t.Time, err = time.Parse(time.RFC3339, s)
		return err
	})
}

// Point is a state that can be restored.
type Point struct {
	Lineage Lineage
	Way     Way
	// Time is when its last revision was written, or when the snapshot was taken that stands for the time that was asked
	// for.
	Time time.Time
	// Came tells that a former release wrote the log, which knew only when revisions came to the archiver.
	Came bool
	// Newest tells that the last state was asked for.
	Newest bool
	// Highest is the last revision that any lineage holds. Clients can have seen it.
	Highest int64

	// held is what the lineage holds, for another way when an object of this one is damaged.
	held Catalogue
}

// String tells a person which state it is.
func (p Point) String() string {
	state := Moment{Revision: p.Way.Revision, Time: p.Time}
	switch {
	case p.Way.Snapshot:
		return state.String() + ", a snapshot: no newer one was taken before the time that was asked for"
	case p.Newest:
		return state.String() + ", with which the archive ends"
	case p.Came:
		return state.String() + ", by which it had come to the archiver. A former release did not note when it was written"
	default:
		return state.String()
	}
}

// Find looks a state up, without reading more of the archive than it needs.
func Find(ctx context.Context, store Store, t Target) (Point, error) {
	if t.Time.After(time.Now()) {
		return Point{}, fmt.Errorf("the time %s has not come yet", timeText(t.Time))
	}
	all, err := histories(ctx, store)
	if err != nil {
		return Point{}, err
	}
	h, err := choose(all, t)
	if err != nil {
		return Point{}, err
	}
	p, err := h.find(ctx, t)
	if err != nil {
		return Point{}, err
	}
	for _, other := range all {
		highest, _ := other.newest()
		p.Highest = max(p.Highest, highest, other.ParentRevision)
	}
	p.Lineage, p.held = h.Lineage, h.Catalogue
	return p, nil
}

func (h history) find(ctx context.Context, t Target) (p Point, err error) {
	switch {
	case t.Name != "":
		p.Way, p.Time, err = h.named(t.Name)
	case !t.Time.IsZero():
		return h.at(ctx, t.Time)
	case t.Revision > 0:
		p.Way, err = h.To(t.Revision)
		p.Time = h.timeOf(t.Revision)
	default:
		newest, at := h.newest()
		p.Way, err = h.To(newest)
		p.Time, p.Newest = at, true
	}
	return p, err
}

// Build writes the state of a point to a file, as a snapshot of etcd. The directory is for what is needed meanwhile.
func Build(ctx context.Context, store Store, p Point, work, out string) (Folded, error) {
	return p.build(ctx, store, work, out, func() *datadir.Sum { return nil })
}

// BuildDatabase does the same for a member, whose database has no sum at its end.
func BuildDatabase(ctx context.Context, store Store, p Point, work, out string) (Folded, error) {
	return p.build(ctx, store, work, out, datadir.NewSum)
}

// build looks for another way where an object turns out to be damaged. The state is the same by every way.
func (p Point) build(
	ctx context.Context, store Store, work, out string, sum func() *datadir.Sum,
) (Folded, error) {
	store = Within(store, p.Lineage.ID)
	base := filepath.Join(work, "full.db")
	defer func() { _ = os.Remove(base) }() // it only takes room
	for {
		folded, err := rebuild(ctx, store, p.Way, base, out, sum())
		var d *Damaged
		if !errors.As(err, &d) {
			return folded, err
		}
		p.held = p.held.without(d.Object)
		way, none := p.held.To(p.Way.Revision)
		if none != nil {
			return Folded{}, fmt.Errorf("%w. This came to light: %w", none, d)
		}
		p.Way = way
	}
}
