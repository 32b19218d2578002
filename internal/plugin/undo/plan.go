package undo

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"k8s.io/utils/lru"

	"github.com/quorate/quorate/internal/archive/query"
)

const (
	// planAttempts allows for compactions while the two states are read.
	planAttempts = 3
	// shownKeys is how many keys of each action the preview lists.
	shownKeys    = 10
	cachedLeases = 10_000
	// kubernetesPrefix is the default of a kube-apiserver's --etcd-prefix.
	kubernetesPrefix = "/registry/"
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

	steps *spool
}

// Writes returns the number of keys to create, update or delete.
func (p *Plan) Writes() int64 { return p.Counts[Create] + p.Counts[Update] + p.Counts[Delete] }

// Close deletes the plan's temporary file.
func (p *Plan) Close() { p.steps.close() }

// Plan compares the target with the present, and writes nothing to etcd. The caller must close the result.
func (c *Cluster) Plan(ctx context.Context, r Request) (*Plan, error) {
	if err := r.Validate(); err != nil {
		return nil, err
	}
	for attempt := 1; ; attempt++ {
		past, err := c.resolve(ctx, r.Keys, r.To)
		if err != nil {
			return nil, err
		}
		p := &Plan{Request: r, Past: past}
		if p.steps, err = newSpool(); err != nil {
			return nil, err
		}
		if err = c.compare(ctx, p); err == nil {
			return p, nil
		}
		p.Close()
		if !errors.Is(err, rpctypes.ErrCompacted) || attempt == planAttempts {
			return nil, err
		}
	}
}

// compare walks through both states in key order.
func (c *Cluster) compare(ctx context.Context, p *Plan) (err error) {
	source := c.keysAt(ctx, p.Keys, p.Past.Revision)
	if p.Past.Lineage != "" {
		source = c.keysInArchive(ctx, p.Keys, p.Past)
	}
	// The past comes first, because the present could be compacted while the archive is downloaded.
	past := open(p.renamed(source))
	defer past.stop()
	if past.err != nil {
		return past.err
	}
	if p.Present, err = c.presentRevision(ctx, p.Request); err != nil {
		return err
	}
	present := open(c.keysAt(ctx, p.Written(), p.Present))
	defer present.stop()
	leases, compared := lru.New(cachedLeases), int64(0)
	byKey := func(a, b *query.Key) int { return bytes.Compare(a.Key, b.Key) }
	return join(past, present, byKey, func(past, present *query.Key) error {
		compared++
		c.Progress(Comparing, compared, 0)
		s := p.decide(past, present)
		if (s.Action == Create || s.Action == Update) && past.Lease != 0 {
			alive, err := c.isCachedLeaseAlive(ctx, leases, past.Lease)
			if err != nil {
				return err
			}
			if !alive {
				s.Action = SkipExpired
			}
		}
		return p.add(s)
	})
}

func (c *Cluster) presentRevision(ctx context.Context, r Request) (int64, error) {
	now, err := c.probe(ctx, r.Written(), r.UnchangedSince)
	switch {
	case errors.Is(err, rpctypes.ErrCompacted), errors.Is(err, rpctypes.ErrFutureRev):
		return 0, fmt.Errorf("etcd does not have revision %d. Remove --unchanged-since, and check the preview for "+
			"later writes that you want to keep", r.UnchangedSince)
	case r.UnchangedSince > 0:
		return r.UnchangedSince, err
	default:
		return now.GetRevision(), err
	}
}

func (c *Cluster) isCachedLeaseAlive(ctx context.Context, cache *lru.Cache, id int64) (bool, error) {
	if alive, known := cache.Get(id); known {
		return alive.(bool), nil
	}
	alive, err := c.isLeaseAlive(ctx, id)
	cache.Add(id, alive)
	return alive, err
}

func (p *Plan) add(s step) error {
	p.Counts[s.Action]++
	if s.Action > Delete {
		return nil
	}
	p.Kubernetes = p.Kubernetes || bytes.HasPrefix(s.Key, []byte(kubernetesPrefix))
	if s.Shown = p.ShowAll || p.Counts[s.Action] <= shownKeys; !s.Shown {
		s.Old = nil
	}
	return p.steps.add(s)
}
