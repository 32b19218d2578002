package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// Contents returns what can be restored from an archive. An unreadable history does not hide the others.
func Contents(ctx context.Context, storage store.Store) (contents.Archive, error) {
	var a contents.Archive
	lineages, err := Lineages(ctx, storage)
	if err != nil {
		return a, err
	}
	var problems []error
	var read []history
	a.Histories = make([]contents.History, len(lineages))
	limited, cancel := context.WithTimeout(ctx, untimedTimeout)
	defer cancel()
	for i, l := range slices.Backward(lineages) { // the newest get the budget first
		h, within := &a.Histories[i], store.Within(storage, l.ID)
		c, err := ReadCatalog(ctx, within)
		if err == nil {
			c, err = c.CheckCopies(ctx, within)
		}
		if err == nil {
			read = slices.Insert(read, 0, history{Lineage: l, Catalog: c})
			untimed, unchecked := c.untimed(limited, within)
			*h = c.history()
			h.Problem = cmp.Or(c.unlocked().tryNewest(ctx, within), c.describeLocked())
			h.Locked = h.Problem == encrypted || c.lockedRange() != nil && c.lockedRange().Open
			splitStretches(h, untimed)
			h.Unchecked = unchecked.Truncate(time.Second)
		} else {
			h.Problem = "It cannot be read: " + err.Error()
			problems = append(problems, fmt.Errorf("lineage %s: %w", l.ID, err))
		}
		h.Lineage, h.Begun, h.ClusterID = l.ID, l.Created, strconv.FormatUint(l.Cluster, 16)
		a.Bytes += h.Bytes
	}
	relate(a.Histories, read, clock.Now(ctx))
	if len(problems) > 0 && len(problems) == len(lineages) {
		return a, errors.Join(problems...)
	}
	return a, nil
}

// relate adds to each readable history how it stands to the others.
func relate(listed []contents.History, read []history, now time.Time) {
	newest := candidates(read)
	for _, h := range read {
		to := &listed[slices.IndexFunc(listed, func(l contents.History) bool { return l.Lineage == h.ID })]
		to.Replaced = !slices.ContainsFunc(newest, func(n history) bool { return n.ID == h.ID })
		to.Began, to.Active = h.began(read), now.Before(h.activeUntil())
	}
}

// describeLocked says what is left out for lack of a key; empty if nothing is.
func (c Catalog) describeLocked() string {
	h := c.lockedRange()
	if h == nil {
		return ""
	}
	return fmt.Sprintf("Backups from %s to %s are encrypted with a missing key, and are not listed. An identity can hold "+
		"several keys, each on its own line", timeText(h.From), timeText(h.To))
}

// history is what can be restored from a lineage with the reader's keys.
func (c Catalog) history() contents.History {
	h, all := contents.History{Bytes: c.Bytes}, c
	c = c.unlocked()
	locked := func(revision int64) bool { return len(c.Locked) > 0 && !c.restores(revision) && all.restores(revision) }
	c.Moments = slices.DeleteFunc(slices.Clone(c.Moments), func(m report.Moment) bool { return locked(m.Revision) })
	c.Points = slices.DeleteFunc(slices.Clone(c.Points), func(n Named) bool { return locked(n.Revision) })
	for _, m := range c.Moments {
		h.Snapshots = append(h.Snapshots, contents.State{Time: firstSecond(m.Time), Revision: m.Revision})
	}
	for _, n := range c.Points {
		b := contents.Backup{Name: n.Name, State: contents.State{Time: firstSecond(n.Time), Revision: n.Revision}}
		if i := all.full(n.Full); i >= 0 {
			b.Bytes = all.Fulls[i].Size
		} else {
			b.Gone = true
		}
		h.Backups = append(h.Backups, b)
	}
	spans := c.Spans()
	if n := len(spans); n > 0 {
		h.Newest = &contents.State{Time: lastSecond(spans[n-1]), Revision: spans[n-1].Last}
	}
	for _, s := range spans {
		if c.single(s) {
			continue // it is reported as a snapshot or a backup instead
		}
		next := contents.Stretch{
			From: contents.State{Time: firstSecond(s.From), Revision: s.First},
			To:   contents.State{Time: lastSecond(s), Revision: s.Last},
		}
		if n := len(h.Stretches); n > 0 && !c.snapshotsBetween(h.Stretches[n-1].To.Time, next.From.Time) {
			h.Holes = append(h.Holes, contents.Hole{Before: h.Stretches[n-1].To, After: &next.From})
		}
		h.Stretches = append(h.Stretches, next)
	}
	if behind := all.behind(spans); behind != nil {
		h.Holes = append(h.Holes, contents.Hole{Before: *h.Newest, Stored: behind})
	}
	return h
}

const encrypted = "It is encrypted: a restore needs its identity"

// tryNewest starts reading the newest full copy, and says what prevents that; empty if nothing does. A user who lacks
// the identity of an encrypted archive finds out here, and not during a restore.
func (c Catalog) tryNewest(ctx context.Context, storage store.Store) string {
	if len(c.Fulls) == 0 {
		return ""
	}
	newest := c.Fulls[len(c.Fulls)-1]
	object, err := storage.Open(ctx, newest.Name())
	head := make([]byte, len(ageMagic))
	if err == nil {
		_, err = io.ReadFull(object, head)
		_ = object.Close() // the rest is not wanted
	}
	switch {
	case err != nil:
		return "Its newest full copy cannot be read: " + err.Error()
	case string(head) == ageMagic:
		return encrypted
	default:
		return ""
	}
}

// single reports whether a span is only the copy of a snapshot by schedule, or of a backup.
func (c Catalog) single(s Span) bool {
	if s.First != s.Last {
		return false
	}
	last := s.From
	for _, m := range c.Moments {
		if m.Revision == s.First && m.Time.After(last) {
			last = m.Time
		}
	}
	known := slices.ContainsFunc(c.Moments, func(m report.Moment) bool { return m.Revision == s.First }) ||
		slices.ContainsFunc(c.Points, func(n Named) bool { return n.Revision == s.First })
	return known && !s.Until.After(last)
}

func (c Catalog) snapshotsBetween(from, to time.Time) bool {
	return slices.ContainsFunc(c.Moments, func(m report.Moment) bool { return m.Time.After(from) && m.Time.Before(to) })
}

// behind is the end of what was stored, when revisions before it are missing; nil when all of it can be restored.
func (c Catalog) behind(spans []Span) *contents.State {
	newest, at := c.newest()
	if len(spans) == 0 || newest <= spans[len(spans)-1].Last {
		return nil
	}
	return &contents.State{Time: at.UTC().Truncate(time.Second), Revision: newest}
}

// firstSecond is the first whole second at which a state existed.
func firstSecond(t time.Time) time.Time {
	t = t.UTC()
	if whole := t.Truncate(time.Second); whole.Equal(t) {
		return whole
	}
	return t.Truncate(time.Second).Add(time.Second)
}

// lastSecond returns the last whole second of a span, or its first second if it contains no whole second.
func lastSecond(s Span) time.Time {
	if last := s.Until.UTC().Truncate(time.Second); !last.Before(s.From) {
		return last
	}
	return firstSecond(s.From)
}

// Folders returns the folders of all archives in a store. Folders below an unspecified prefix have more than two path
// elements.
func Folders(ctx context.Context, storage store.Store) ([]string, error) {
	objects, err := storage.List(ctx, "", skipSummarized())
	if err != nil {
		return nil, err
	}
	known := []string{lineageName}
	for _, dir := range []string{fullDir, logname.SegmentDir, logname.HeadDir, proofDir, momentDir, pointDir} {
		known = append(known, strings.TrimSuffix(dir, "/"))
	}
	var folders []string
	for _, o := range objects {
		parts := strings.Split(o.Name, "/")
		const above = 3 // NAMESPACE/NAME/LINEAGE
		for i := above; i < len(parts); i++ {
			if !slices.Contains(known, parts[i]) {
				continue
			}
			if folder := strings.Join(parts[:i-1], "/"); !slices.Contains(folders, folder) {
				folders = append(folders, folder)
			}
			break
		}
	}
	return folders, nil
}
