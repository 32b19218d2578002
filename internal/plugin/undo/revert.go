package undo

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/archive/query"
)

// keyID stands for a key, which can be long.
type keyID [16]byte

func idOf(key []byte) keyID {
	sum := sha256.Sum256(key)
	return keyID(sum[:len(keyID{})])
}

// mistake is what the reverted revisions did, and what others have done to the same keys.
type mistake struct {
	Request
	// left has each key that it changed, with the mod_revision that it left: 0 after a deletion.
	left map[keyID]int64
	// names has the first of those keys, up to a limit.
	names [][]byte
	limit int
	// since has the revision of the last other write, for the keys that were written after the mistake.
	since map[keyID]int64
	// between has each key's last other write before the mistake ended. It is newer than the state before the mistake.
	between map[string]query.Key
}

// note takes the writes from the first reverted revision on, in order. After the last one, the deletions are enough.
func (m *mistake) note(w query.Key) {
	id := idOf(w.Key)
	if m.Revert.contains(w.ModRevision) && (!m.OnlyDeletions || w.Version == 0) {
		if _, known := m.left[id]; !known && len(m.names) < m.limit {
			m.names = append(m.names, w.Key)
		}
		m.left[id] = w.ModRevision
		if w.Version == 0 {
			m.left[id] = 0
		}
		delete(m.since, id)
		return
	}
	if _, changed := m.left[id]; changed {
		m.since[id] = w.ModRevision
	}
	if w.ModRevision < m.Revert.last() {
		m.between[string(w.Key)] = w
	}
}

// decide returns the step for a key, if the mistake changed it.
// Invariant: no other write is discarded. A key gets the value of the last other write, and only if the mistake's
// write is still its last.
func (m *mistake) decide(key []byte, past, present *query.Key) (s step, changed bool) {
	id := idOf(key)
	left, changed := m.left[id]
	if w, written := m.between[string(key)]; written {
		delete(m.between, string(key))
		if past = &w; w.Version == 0 {
			past = nil
		}
	}
	if !changed || (past == nil && present == nil) {
		return s, false
	}
	s = m.Request.decide(past, present)
	if s.Action != Unchanged && (m.since[id] > 0 || s.Guard != left) {
		s.Action, s.Changed = SkipWritten, max(m.since[id], s.Guard)
	}
	return s, true
}

// planRevert takes back the writes of some revisions.
func (c *Cluster) planRevert(ctx context.Context, p *Plan) error {
	h, err := c.historyOfMistake(ctx, p.Request)
	if err != nil {
		return err
	}
	if p.Past, err = c.resolveOwn(ctx, h, p.Revert.first()-1); err != nil {
		return err
	}
	var past *cursor[query.Key]
	if p.Past.Lineage != "" { // the download may take long, so it comes first
		past = open(p.renamed(c.keysOf(ctx, p.Keys, p.Past)))
		defer past.stop()
		if past.err != nil {
			return past.err
		}
		if h, err = c.historyOfMistake(ctx, p.Request); err != nil {
			return err
		}
	}
	m, err := readMistake(ctx, h, p)
	if err != nil {
		return err
	}
	p.Present = h.current
	if len(m.names) == len(m.left) {
		p.only = slices.SortedFunc(slices.Values(m.names), bytes.Compare)
	}
	if past == nil {
		past = open(p.renamed(c.comparedKeys(ctx, p, p.Past.Revision)))
		defer past.stop()
	}
	return c.addReverts(ctx, p, m, past)
}

// addReverts adds a step for each key that the mistake changed.
func (c *Cluster) addReverts(ctx context.Context, p *Plan, m *mistake, past *cursor[query.Key]) error {
	queue := c.newLeaseQueue(p)
	decide := func(key []byte, past, present *query.Key) error {
		if s, changed := m.decide(key, past, present); changed {
			return queue.add(ctx, s)
		}
		return nil
	}
	if err := c.compare(ctx, p, past, decide); err != nil {
		return err
	}
	for key := range m.between { // these are in neither state
		if err := decide([]byte(key), nil, nil); err != nil {
			return err
		}
	}
	return queue.flush(ctx)
}

// historyOfMistake begins at the first reverted revision. It needs the archive only if that is compacted or long ago.
func (c *Cluster) historyOfMistake(ctx context.Context, r Request) (*History, error) {
	since, etcdOnly := Target{Revision: r.Revert.first()}, *c
	etcdOnly.Archive = nil
	h, err := etcdOnly.History(ctx, r.Keys, since, time.Now())
	switch {
	case err != nil:
		return nil, err
	case r.Revert.last() > h.current:
		return nil, fmt.Errorf("the cluster is only at revision %d", h.current)
	case len(h.gaps()) == 0 && h.current-h.First <= recentRevisions:
		return h, nil
	default:
		return c.History(ctx, r.Keys, since, time.Now())
	}
}

// resolveOwn finds a revision of a history, although other histories of the archive may have the same number.
func (c *Cluster) resolveOwn(ctx context.Context, h *History, revision int64) (State, error) {
	if h.since.Lineage == "" {
		if has, err := c.hasRevision(ctx, h.Keys, revision); has || err != nil {
			return State{Revision: revision}, err
		}
	}
	return c.resolve(ctx, h.Keys, Target{Revision: revision, Lineage: h.Log.Lineage})
}

func readMistake(ctx context.Context, h *History, p *Plan) (*mistake, error) {
	if gaps := h.gaps(); len(gaps) > 0 {
		if gaps.first() <= p.Revert.last() {
			return nil, fmt.Errorf("the changes of %s are no longer available. To reset the keys instead, use --revision %d",
				gaps.phrase(), p.Past.Revision)
		}
		p.warn("the changes of %s are no longer available. A key that was created and deleted again in them comes back.",
			gaps.phrase())
	} else {
		// The present shows a later put, unless a deletion followed it. A busy key's values can be gigabytes.
		h.putsUntil = p.Revert.last()
	}
	m := &mistake{
		Request: p.Request, limit: h.cluster.fewKeys,
		left: map[keyID]int64{}, since: map[keyID]int64{}, between: map[string]query.Key{},
	}
	if err := h.readWrites(ctx, nil, m.note); err != nil {
		return nil, err
	}
	if len(m.left) == 0 {
		return nil, fmt.Errorf("there is nothing to revert for %s in %s. Check both with kubectl quorate history",
			Quote(p.Keys.Prefix), p.Revert.phrase())
	}
	return m, nil
}
