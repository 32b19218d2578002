package undo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/internal/archive/query"
)

const (
	// recentRevisions is how far back etcd is read by default. A member that sends more responds slowly to other
	// clients, because it scans them under a lock (storage/mvcc/watchable_store.go, syncWatchers).
	recentRevisions = 15_000
	// recentTime is how far back the archive is read by default.
	recentTime = 24 * time.Hour
	// firstRevision is the first that changes a key. etcd starts at 1.
	firstRevision = 2
)

// History is the changes of a range of keys, which are yet to be read.
type History struct {
	Keys query.Range
	// First is the revision at which it begins.
	First int64
	// Log is the archive's part. If it has no lineage, NoArchive says why.
	Log       query.Log
	NoArchive string

	cluster *Cluster
	since   Target
	parts   []part
}

// source is where the changes of some revisions come from.
type source int

const (
	fromArchive source = iota
	fromEtcd
	// gone revisions are compacted, and not in the archive's log.
	gone
	// skipped revisions are in etcd, but too old to be read by default.
	skipped
)

type part struct {
	query.Span
	source source
}

// History finds out where the changes since a target are. Without a revision or time, it covers the recent ones.
func (c *Cluster) History(ctx context.Context, keys query.Range, since Target, now time.Time) (*History, error) {
	if keys.Exact && len(keys.Prefix) == 0 {
		return nil, errors.New("--exact needs a key, and a key cannot be empty")
	}
	h := &History{Keys: keys, cluster: c, since: since}
	current, err := h.findLog(ctx, now)
	if err != nil {
		return nil, err
	}
	if !h.Log.Own && since.Lineage != "" {
		h.First = h.firstRevision(h.Log.Newest)
		h.parts = divide(query.Span{First: h.First, Last: h.Log.Newest}, h.Log.Spans, h.Log.Newest+1, 0)
		return h, nil
	}
	h.First = h.firstRevision(current)
	oldest, err := c.oldestRevision(ctx, keys, query.Span{First: min(h.First-1, current), Last: current})
	if err != nil {
		return nil, err
	}
	recent := int64(0)
	if h.isRecentOnly() {
		recent = current - recentRevisions
	}
	// Of the compaction revision itself, etcd may have only some events.
	h.parts = divide(query.Span{First: h.First, Last: current}, h.Log.Spans, oldest+1, recent)
	return h, nil
}

func (h *History) isRecentOnly() bool { return h.since.Revision == 0 && h.since.Time.IsZero() }

// findLog asks the archive what it has, and returns etcd's current revision. A failing archive is an error only if
// the request depends on it.
func (h *History) findLog(ctx context.Context, now time.Time) (int64, error) {
	c, required := h.cluster, !h.since.Time.IsZero() || h.since.Lineage != ""
	header, err := c.probe(ctx, h.Keys, 0)
	switch {
	case err != nil:
		return 0, err
	case c.Archive == nil && required:
		return 0, c.needsArchive(h.since, "--since with a revision")
	case c.Archive == nil:
		h.NoArchive = c.NoArchive
		return header.GetRevision(), nil
	}
	q := query.Request{Kind: query.KindLog, Cluster: header.GetClusterId(), Lineage: h.since.Lineage, Time: h.since.Time}
	if q.Time.IsZero() {
		q.Time = now.Add(-recentTime)
	}
	log, failure := askOne(ctx, c, q, func(m query.Message) *query.Log { return m.Log })
	if header, err = c.probe(ctx, h.Keys, 0); err != nil {
		return 0, err
	}
	log.Own = continues(log.History, header.GetRevision())
	if failure == nil && !log.Own && h.since.Lineage == "" {
		failure = fmt.Errorf("the cluster was rolled back, and does not continue history %s", Escape([]byte(log.Label)))
	}
	switch {
	case failure == nil:
		h.Log = log
	case required:
		return 0, failure
	default:
		h.NoArchive = "it cannot be used: " + failure.Error()
	}
	return header.GetRevision(), nil
}

func (h *History) firstRevision(last int64) int64 {
	first := last - recentRevisions
	switch {
	case h.since.Revision > 0:
		first = h.since.Revision
	case !h.since.Time.IsZero():
		first = h.Log.From
	case h.Log.Lineage != "":
		first = min(first, h.Log.From)
	}
	return max(first, firstRevision)
}

// divide assigns each revision of a span to a source. The archive's log is preferred, because it has times. etcd has
// the revisions from inEtcd on, and is read from recent on.
func divide(s query.Span, logged []query.Span, inEtcd, recent int64) []part {
	var parts []part
	until := func(last int64, from source) {
		if last = min(last, s.Last); last >= s.First {
			parts = append(parts, part{Span: query.Span{First: s.First, Last: last}, source: from})
			s.First = last + 1
		}
	}
	unlogged := func(last int64) {
		until(min(last, inEtcd-1), gone)
		until(min(last, recent-1), skipped)
		until(last, fromEtcd)
	}
	for _, span := range logged {
		unlogged(span.First - 1)
		until(span.Last, fromArchive)
	}
	unlogged(s.Last)
	return parts
}

// Entry is a change, or else a gap.
type Entry struct {
	Change query.Change
	Gap    *Gap
}

// Gap is a span of revisions whose changes are not shown.
type Gap struct {
	query.Span
	// Skipped reports whether etcd still has them.
	Skipped bool `json:"skipped,omitempty"`
}

// Read passes on the entries, oldest first.
func (h *History) Read(ctx context.Context, each func(Entry) error) error {
	change := func(c query.Change) error {
		if !c.Time.IsZero() && c.Time.Before(h.since.Time) {
			return nil
		}
		return each(Entry{Change: c})
	}
	for _, p := range h.parts {
		var err error
		switch p.source {
		case fromArchive:
			err = h.cluster.changesInArchive(ctx, h.Keys, h.Log.Lineage, p.Span)(change)
		case fromEtcd:
			err = h.cluster.changesInEtcd(ctx, h.Keys, p.Span)(change)
		case gone, skipped:
			err = each(Entry{Gap: &Gap{Span: p.Span, Skipped: p.source == skipped}})
		}
		if err != nil {
			return err
		}
	}
	return nil
}
