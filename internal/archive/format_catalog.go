package archive

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// Full describes a full copy of the database, which is a compressed etcd snapshot.
type Full struct {
	// Revision is the copy's last revision, and Compacted is its compaction revision. Both are read from the copy.
	Revision  int64 `json:"revision"`
	Compacted int64 `json:"compacted"`
	// Authentication is the revision of etcd's users and roles, which a watch does not report.
	Authentication uint64 `json:"authentication"`
	// Etcd is the etcd version that wrote the data. Older minor versions cannot read it.
	Etcd string `json:"etcd"`
	// Size is the database size in bytes. It is 0 if the description is lost and only the object name is known.
	Size int64 `json:"size"`
	// Sum is the checksum of the database.
	Sum string `json:"sum"`
	// Folded reports whether the copy was built from an earlier copy and the log. It then has one record per key.
	Folded bool      `json:"folded,omitempty"`
	Taken  time.Time `json:"taken"`
	// SourceTaken is when etcd sent the copy that a folded one goes back to. Earlier releases do not record it.
	SourceTaken time.Time `json:"sourceTaken,omitzero"`
	// Origin is the record that a restore or a recovery left in the database.
	Origin salvage.Origin `json:"origin,omitzero"`
}

// Catalog lists the contents of a lineage, based on object names. Unreadable objects are omitted.
type Catalog struct {
	// Fulls are sorted by revision, and then from oldest to newest.
	Fulls []Full
	// Segments are sorted by their first revision. They can overlap.
	Segments []Segment
	// Head is the latest time at which an idle cluster's archive was known to be complete, and HeadRevision is the last
	// revision at that time.
	Head         time.Time
	HeadRevision int64
	// Bytes is the size of all objects.
	Bytes int64
	// Moments are the scheduled snapshots, sorted by time. No log follows them.
	Moments []report.Moment
	// Points are the named copies, oldest first.
	Points []Named
	// Unread are the damaged descriptions.
	Unread []*Damaged
	// Marked are the names of objects that a reader found damaged.
	Marked []string
	// Locked are the names of objects that the reader has no key for, as far as that was checked.
	Locked []string

	// described are the descriptions of all copies, usable or not, in the order of Fulls.
	described []Full
	// heads are their names, by revision and time.
	heads []string
	// writers are the marks of archivers, oldest first. Only the newest is needed.
	writers []writer
	// supersedes are the lineages that were declared superseded, with the time at which each was last written then.
	supersedes map[string]time.Time
	// undescribed means that the lineage's own description is missing.
	undescribed bool
	// proofs are the names of the records of restore tests.
	proofs []string
	// deniesDeletes means that the store refused the last deletion.
	deniesDeletes bool
}

// newCatalog builds a catalog from a single listing, which can be inconsistent.
func newCatalog(ctx context.Context, storage store.Store, objects []store.Object) (Catalog, error) {
	c := Catalog{undescribed: true}
	for _, o := range objects {
		if c.Bytes += o.Size; o.Size == 0 && strings.HasSuffix(o.Name, packedSuffix) {
			c.Marked = append(c.Marked, o.Name) // its name still shows what it contained
		}
		var d *Damaged
		if err := c.add(ctx, storage, o); errors.As(err, &d) {
			c.Unread = append(c.Unread, d)
		} else if err != nil {
			return c, err
		}
	}
	c.nameUndescribed(objects)
	c.sort()
	sortByDate(c.writers, func(w writer) time.Time { return w.At }, clock.Now(ctx))
	return c, nil
}

// add notes an object. The error is Damaged when only that one cannot be read.
func (c *Catalog) add(ctx context.Context, storage store.Store, o store.Object) error {
	dir, _, _ := strings.Cut(o.Name, "/")
	switch dir += "/"; {
	case o.Name == lineageName:
		c.undescribed = false
	case dir == fullDir && strings.HasSuffix(o.Name, describeSuffix):
		var f Full
		if err := readJSON(ctx, storage, o.Name, &f); err != nil {
			return err
		}
		if f.description() == o.Name {
			c.Fulls = append(c.Fulls, f)
		}
	case dir == logname.SegmentDir:
		if s, ok := logname.ParseSegment(o.Name); ok {
			s.Size = o.Size
			c.Segments = append(c.Segments, s)
		}
	case dir == pointDir && strings.HasSuffix(o.Name, describeSuffix):
		var n Named
		if err := readJSON(ctx, storage, o.Name, &n); err != nil {
			return err
		}
		c.Points = append(c.Points, n)
	default:
		c.addMark(dir, o.Name)
	}
	return nil
}

// addMark notes an object whose name says everything.
func (c *Catalog) addMark(dir, name string) {
	switch dir {
	case logname.HeadDir:
		if revision, at, ok := logname.ParseMark(logname.HeadDir, name); ok {
			c.heads = append(c.heads, name)
			c.reached(revision, at)
		}
	case momentDir:
		if revision, at, ok := logname.ParseMark(momentDir, name); ok {
			c.Moments = append(c.Moments, report.Moment{Revision: revision, Time: at})
			c.reached(revision, at)
		}
	case writerDir:
		if w, ok := parseWriter(name); ok {
			c.writers = append(c.writers, w)
		}
	case proofDir:
		c.proofs = append(c.proofs, name)
	case deniedDir:
		c.addDenied(name)
	case supersedesDir:
		c.noteSupersedes(name)
	case damagedDir:
		c.Marked = append(c.Marked, strings.TrimPrefix(name, damagedDir))
	}
}

// nameUndescribed drops descriptions whose copy is missing, and adds copies whose description is missing. A copy is
// self-describing, and its name identifies it.
func (c *Catalog) nameUndescribed(objects []store.Object) {
	var copies []Full
	for _, o := range objects {
		f, ok := parseFull(o.Name)
		if !ok {
			continue
		}
		if i := c.full(o.Name); i >= 0 {
			f = c.Fulls[i]
		} else {
			f.Taken = c.timeOf(f.Revision)
		}
		copies = append(copies, f)
	}
	c.Fulls, c.described = copies, c.Fulls
}

// sort puts everything in the order documented on the fields.
func (c *Catalog) sort() {
	slices.SortStableFunc(c.Points, func(a, b Named) int { return a.Time.Compare(b.Time) })
	slices.SortFunc(c.Moments, func(a, b report.Moment) int { return a.Time.Compare(b.Time) })
	slices.Sort(c.heads)
	users := func(f Full) uint64 {
		if f.Size == 0 { // its description may be on its way, so it is tried first
			return math.MaxUint64
		}
		return f.Authentication
	}
	for _, copies := range [][]Full{c.Fulls, c.described} {
		slices.SortStableFunc(copies, func(a, b Full) int {
			return cmp.Or(cmp.Compare(a.Revision, b.Revision), cmp.Compare(users(a), users(b)), a.Taken.Compare(b.Taken))
		})
	}
	slices.SortStableFunc(c.Segments, func(a, b Segment) int {
		return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(a.Last, b.Last))
	})
}

// isFuture reports whether a stored date shows that a clock is wrong, or was.
func isFuture(date, now time.Time) bool { return date.Sub(now) > ClockStep }

// sortByDate puts the newest last. Dates in the future come first, so that they do not hide what was stored later.
func sortByDate[T any](all []T, date func(T) time.Time, now time.Time) {
	slices.SortStableFunc(all, func(a, b T) int {
		if isFuture(date(a), now) != isFuture(date(b), now) {
			a, b = b, a
		}
		return date(a).Compare(date(b))
	})
}

func (c *Catalog) reached(revision int64, at time.Time) {
	if cmp.Or(cmp.Compare(revision, c.HeadRevision), at.Compare(c.Head)) > 0 {
		c.Head, c.HeadRevision = at, revision
	}
}

// without returns the catalog as if some objects did not exist.
func (c Catalog) without(objects ...string) Catalog {
	if len(objects) == 0 {
		return c
	}
	gone := sets.New(objects...)
	c.Fulls = slices.DeleteFunc(slices.Clone(c.Fulls), func(f Full) bool { return gone.Has(f.Name()) })
	c.Segments = slices.DeleteFunc(slices.Clone(c.Segments), func(s Segment) bool { return gone.Has(s.Name()) })
	return c
}

// Sound returns the catalog without the objects that a reader found damaged. A restore still tries those objects,
// because they may have been replaced.
func (c Catalog) Sound() Catalog { return c.without(c.Marked...) }

// newest returns the last revision in any object name, and the latest time at which it was known. The times of earlier
// revisions do not count, because a clock may have been ahead then.
func (c Catalog) newest() (revision int64, at time.Time) {
	for _, f := range c.Fulls {
		c.reached(f.Revision, f.Taken)
	}
	for _, s := range c.Segments {
		c.reached(s.Last, s.Until)
	}
	for _, n := range c.Points {
		c.reached(n.Revision, n.Time)
	}
	for _, m := range c.Moments {
		c.reached(m.Revision, m.Time)
	}
	return c.HeadRevision, c.Head
}

// NotInFuture replaces a date from a clock that was ahead by the latest one in the log that can be right.
func (c Catalog) NotInFuture(date, now time.Time) time.Time {
	for _, s := range slices.Backward(c.Segments) {
		if isFuture(date, now) {
			date = s.Until
		}
	}
	if isFuture(date, now) {
		return time.Unix(0, 0) // the zero time would mean that the next write's time is exact
	}
	return date
}
