package undo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/plugin/times"
)

// archivePoll is how often the archive is asked whether it has reached a time.
const archivePoll = time.Second

// Target is a point in the past, by revision or by time.
type Target struct {
	Revision int64
	Time     time.Time
	// Lineage selects a history of the archive. It is required for any but the cluster's own.
	Lineage string
}

func (t Target) isSet() bool { return t.Revision > 0 || !t.Time.IsZero() }

// State is a resolved target.
type State struct {
	Revision int64
	// Lineage is the history of the archive that it is read from, or empty if it is read from etcd.
	Lineage string
}

// resolve finds a target in etcd's history, or else in the archive.
// Invariant: it never substitutes another state. A refusal names the nearest ones.
func (c *Cluster) resolve(ctx context.Context, keys query.Range, t Target) (State, error) {
	now, err := c.probe(ctx, keys, 0)
	if err != nil {
		return State{}, err
	}
	if !t.Time.IsZero() || t.Lineage != "" {
		if c.Archive == nil {
			return State{}, c.needsArchive(t, "--revision with a revision from kubectl quorate history")
		}
		return c.resolveInArchive(ctx, keys, t, now.GetClusterId())
	}
	has, err := c.hasRevision(ctx, keys, t.Revision)
	switch {
	case errors.Is(err, rpctypes.ErrFutureRev):
		return State{}, fmt.Errorf("the cluster is only at revision %d. If revision %d belongs to another lineage of the "+
			"archive, choose it with --lineage", now.GetRevision(), t.Revision)
	case has || err != nil:
		return State{Revision: t.Revision}, err
	}
	cause := errors.New(c.NoArchive)
	if c.Archive != nil {
		var state State
		if state, cause = c.resolveInArchive(ctx, keys, t, now.GetClusterId()); cause == nil {
			return state, nil
		}
	}
	oldest, err := c.oldestRevision(ctx, keys, query.Span{First: t.Revision, Last: now.GetRevision()})
	if err != nil {
		return State{}, err
	}
	return State{}, fmt.Errorf("etcd has compacted revision %d, and the oldest that it has is --revision %d. Older "+
		"states come from an archive, but %w", t.Revision, oldest, cause)
}

func (c *Cluster) needsArchive(t Target, instead string) error {
	if t.Time.IsZero() {
		return fmt.Errorf("--lineage selects a history of an archive, but %s", c.NoArchive)
	}
	return fmt.Errorf("etcd records no times. Only an archive does, but %s. Use %s", c.NoArchive, instead)
}

func (c *Cluster) resolveInArchive(ctx context.Context, keys query.Range, t Target, cluster uint64) (State, error) {
	found, err := c.find(ctx, keys, query.Request{
		Kind: query.KindFind, Cluster: cluster, Lineage: t.Lineage, Revision: t.Revision, Time: t.Time,
	})
	switch {
	case err != nil:
		return State{}, err
	case !found.Own && t.Lineage == "":
		return State{}, fmt.Errorf("that state is in another lineage than the running cluster's: %s. To use it, add "+
			"--lineage %s", Escape([]byte(found.Label)), reasons.ShellQuote(found.Lineage))
	case found.Own:
		if has, err := c.hasRevision(ctx, keys, found.Revision); has || err != nil {
			return State{Revision: found.Revision}, err
		}
	}
	return State{Revision: found.Revision, Lineage: found.Lineage}, nil
}

// find asks the archive for a state, and waits if the time is so recent that it has not been uploaded yet.
func (c *Cluster) find(ctx context.Context, keys query.Range, q query.Request) (query.Found, error) {
	for end := time.Now().Add(c.ArchiveLag); ; {
		found, err := askOne(ctx, c, q, func(m query.Message) *query.Found { return m.Found })
		if err != nil {
			return found, err
		}
		now, err := c.probe(ctx, keys, 0)
		if err != nil {
			return found, err
		}
		found.Own = continues(found.History, now.GetRevision())
		// If nothing was written since the archive's end, its last revision is also the state of all later times.
		if !found.Behind || (found.Own && found.Revision == now.GetRevision()) {
			return found, nil
		}
		if time.Now().After(end) {
			return found, fmt.Errorf("the archive does not reach %s: history %s. Use --revision %d, or a later revision "+
				"from kubectl quorate history", times.Format(q.Time), Escape([]byte(found.Label)), found.Revision)
		}
		c.Progress(Waiting, 0, 0)
		if !etcd.Sleep(ctx, archivePoll) {
			return found, ctx.Err()
		}
	}
}
