package undo

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/plugin/objects"
)

const (
	// planAttempts allows for compactions while the two states are read.
	planAttempts = 3
	// shownKeys is how many keys of each action the preview lists.
	shownKeys = 10
)

// Plan is the difference between a past state and the present. It no longer depends on etcd's history or the archive.
type Plan struct {
	Request
	// Past is the state to bring back, and Present is the revision that it was compared with.
	Past    State
	Present int64
	// Counts has the number of keys for each action.
	Counts [actions]int64
	// Kubernetes reports whether it writes keys of a kube-apiserver.
	Kubernetes bool
	// Leased is the number of writes to keys that have or get a lease.
	Leased int64
	// Wider also brings back what was deleted shortly before a namespace or a CustomResourceDefinition. It may be nil.
	Wider *Suggestion

	// only has the names of the keys to compare, in order. If it is nil, the whole prefix is compared.
	only [][]byte
	// steps are the writes, and with ShowAll the skipped keys too. shown of them are in the preview.
	steps *spool
	shown int64
	// skipped are the first few steps of each action that leaves a key alone, without their values.
	skipped   [actions][]step
	discarded discarded
	// neighbors counts the writes by the name that continues a prefix without a final slash, such as /app2 for /app.
	neighbors map[string]int64
	// objects is the preview of a Kubernetes object's undo.
	objects  []objects.Decision
	warnings []string
	// stored is what the writes add to the database.
	stored int64
	space  space
}

// Writes returns the number of keys to create, update or delete.
func (p *Plan) Writes() int64 { return p.Counts[Create] + p.Counts[Update] + p.Counts[Delete] }

// Conflicts returns the number of keys that stay as they are because of what others have written.
func (p *Plan) Conflicts() int64 { return p.Counts[SkipWritten] }

// Reverse returns the undo of what the plan has written.
func (p *Plan) Reverse(written Result) Request {
	r := Request{Keys: p.Written(), Revert: written.Revisions}
	if p.Leased > 0 { // a key that its holder has written since is still left alone
		r.Leases = TakeLeases
	}
	return r
}

// Close deletes the plan's temporary file.
func (p *Plan) Close() { p.steps.close() }

// Plan compares the target with the present, and writes nothing to etcd. The caller must close the result.
func (c *Cluster) Plan(ctx context.Context, r Request) (*Plan, error) {
	if err := r.Validate(); err != nil {
		return nil, err
	}
	fill := c.planReset
	if r.Objects != nil {
		fill = c.planObject
	} else if r.Revert != nil {
		fill = c.planRevert
	}
	for attempt := 1; ; attempt++ {
		steps, err := newSpool()
		if err != nil {
			return nil, err
		}
		p := &Plan{Request: r, steps: steps}
		if err = fill(ctx, p); err == nil {
			p.space = c.readSpace(ctx)
			if p.space.quota == 0 && p.Writes() > 0 {
				p.warn("etcd does not report its quota. Make sure that it has room for %d KiB.", p.stored>>10+1)
			}
			return p, nil
		}
		p.Close()
		if !errors.Is(err, rpctypes.ErrCompacted) || attempt == planAttempts {
			return nil, err
		}
	}
}

// compare walks through the past and the present in key order. One of a pair is nil if the key does not exist then.
func (c *Cluster) compare(
	ctx context.Context, p *Plan, past *cursor[query.Key], each func(key []byte, past, present *query.Key) error,
) error {
	present := open(c.comparedKeys(ctx, p, p.Present))
	defer present.stop()
	compared := int64(0)
	byKey := func(a, b *query.Key) int { return bytes.Compare(a.Key, b.Key) }
	return join(past, present, byKey, func(past, present *query.Key) error {
		compared++
		c.Progress(Comparing, compared, 0)
		return each(cmp.Or(past, present).Key, past, present)
	})
}

func (c *Cluster) comparedKeys(ctx context.Context, p *Plan, revision int64) stream[query.Key] {
	if p.only != nil {
		return c.namedKeysAt(ctx, p.only, revision)
	}
	return c.keysAt(ctx, p.Written(), revision)
}

func (p *Plan) warn(format string, args ...any) {
	p.warnings = append(p.warnings, fmt.Sprintf(format, args...))
}

func (p *Plan) add(s step) error {
	p.Counts[s.Action]++
	s.Shown = p.ShowAll || p.Counts[s.Action] <= shownKeys
	switch {
	case s.Action.writes():
		p.noteWrite(s)
		// Keys with a lease have their own allowance, so that other keys cannot crowd them out of the preview.
		s.Shown = s.Shown || (s.hasLease() && p.Leased <= shownKeys)
		if !s.Shown {
			s.Old = nil
		}
	case s.Action == Unchanged || !s.Shown:
		return nil
	case !p.ShowAll:
		s.Value, s.Old = nil, nil
		p.skipped[s.Action] = append(p.skipped[s.Action], s)
		return nil
	}
	if s.Shown {
		p.shown++
	}
	return p.steps.add(s)
}

// noteWrite collects what the preview warns of.
func (p *Plan) noteWrite(s step) {
	p.stored += storedSize(s)
	if s.hasLease() {
		p.Leased++
	}
	if p.Objects != nil {
		return
	}
	p.Kubernetes = p.Kubernetes || bytes.HasPrefix(s.Key, []byte(objects.DefaultPrefix))
	if p.Revert == nil && p.Into == nil {
		p.discarded.add(s)
	}
	if name := p.neighborOf(s.Key); name != "" {
		if p.neighbors == nil {
			p.neighbors = map[string]int64{}
		}
		if p.neighbors[name] == 0 && len(p.neighbors) >= shownKeys {
			name = "others"
		}
		p.neighbors[name]++
	}
}

// neighborOf returns /app2/ for /app2/key if the prefix is /app, and nothing for /app or /app/key.
func (p *Plan) neighborOf(key []byte) string {
	prefix := p.Written().Prefix
	rest := bytes.TrimPrefix(key, prefix)
	if len(prefix) == 0 || prefix[len(prefix)-1] == '/' || len(rest) == 0 || rest[0] == '/' {
		return ""
	}
	_, below, _ := bytes.Cut(rest, []byte("/"))
	return Quote(key[:len(key)-len(below)])
}
