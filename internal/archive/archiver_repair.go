package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// repairTime bounds one attempt to refetch revisions that the store has lost.
const repairTime = 2 * time.Minute

// repairPause is the delay between repairs. A store's listings can lag behind its writes, and until they catch up each
// listing would request another full copy.
const repairPause = 5 * time.Minute

// repairs pass what the store has lost from the listing code to the archiving code.
type repairs struct {
	former Report // what the listing before said
	wanted chan Report
	due    chan dueCopy
	// began is when the last repair did.
	began time.Time
	// hopeless are the first revisions of holes that etcd cannot fill any more.
	hopeless map[int64]bool
}

// dueCopy is a full copy that a repair needs.
type dueCopy struct {
	because string
	// avoided are the names that it must not use: the names of damaged objects, which are never overwritten.
	avoided []string
}

func newRepairs() *repairs {
	return &repairs{wanted: make(chan Report, 1), due: make(chan dueCopy), hopeless: map[int64]bool{}}
}

// Survey lists the current lineage. Missing revisions are archived again once two listings agree, because a single
// listing can miss objects that were merged or uploaded meanwhile. The result again asks for another call soon. Survey
// is not safe for concurrent use.
func (a *Archiver) Survey(ctx context.Context) (r Report, again bool, err error) {
	stored := a.State()
	r, err = survey(ctx, store.Within(a.Store, stored.Lineage), stored)
	if err != nil {
		return r, false, err
	}
	rivalry, err := Rivals(ctx, a.Store, stored.Lineage, a.Supersedes, time.Now())
	if err != nil {
		return r, false, err
	}
	if !r.From.IsZero() {
		r.Rivalry = &rivalry
	}
	former := a.repairs.former
	if a.repairs.former = r; former.Lineage != r.Lineage {
		former = Report{}
	}
	found := len(r.Holes) + len(r.lost)
	r.Holes, r.lost = inBoth(r.Holes, former.Holes), inBoth(r.lost, former.lost)
	r.undescribed = r.undescribed && former.undescribed
	open := slices.ContainsFunc(r.Holes, func(h Hole) bool { return h.Open })
	if len(r.lost) > 0 || r.undescribed || open {
		select {
		case a.repairs.wanted <- r:
		default: // a repair is in progress
		}
	}
	return r, open || len(r.Holes)+len(r.lost) < found, nil
}

func inBoth(now, before []Hole) []Hole {
	return slices.DeleteFunc(slices.Clone(now), func(h Hole) bool { return !slices.ContainsFunc(before, h.same) })
}

// same reports whether two listings show the same hole. An open hole grows between listings.
func (h Hole) same(other Hole) bool { return h.First == other.First && h.Open == other.Open }

// repairAlways archives again what the store has lost, as far as etcd still has it. It requests a full copy only if the
// newest state cannot be restored otherwise.
func (a *Archiver) repairAlways(ctx context.Context, lineage Lineage) {
	for {
		var r Report
		select {
		case <-ctx.Done():
			return
		case r = <-a.repairs.wanted:
		}
		if r.Lineage != lineage.ID || time.Since(a.repairs.began) < repairPause {
			continue
		}
		a.repairs.began = time.Now()
		if r.undescribed {
			if err := a.describe(ctx, lineage); err != nil {
				a.Log.Warn("cannot rewrite the description of the history", "error", err)
			}
		}
		open := slices.IndexFunc(r.Holes, func(h Hole) bool { return h.Open })
		if closed := a.fillAll(ctx, lineage, r.lost); open < 0 || closed >= r.Holes[open].First {
			continue
		}
		select {
		case a.repairs.due <- dueCopy{because: missing(r.Holes[open].First, r.Holes[open].Last), avoided: r.marked}:
		case <-ctx.Done():
		}
	}
}

// fillAll returns the first revision of those that it could fill and that no other hole follows; 0 when there is none.
func (a *Archiver) fillAll(ctx context.Context, lineage Lineage, lost []Hole) (closed int64) {
	for _, h := range lost {
		if a.repairs.hopeless[h.First] {
			closed = 0
			continue
		}
		err := a.fill(ctx, lineage, h)
		a.Log.Info("revisions are missing from the store", "first", h.First, "last", h.Last, "archived again",
			err == nil, "error", err)
		switch {
		case err != nil:
			a.repairs.hopeless[h.First] = errors.Is(err, errGap)
			closed = 0
		case closed == 0:
			closed = h.First
		}
	}
	return closed
}

// fill watches a range of revisions again, and stores it. Its write times are bounded by the adjacent revisions.
func (a *Archiver) fill(ctx context.Context, lineage Lineage, h Hole) error {
	if h.Last-h.First > maxBehind {
		return fmt.Errorf("%w: too many revisions to fetch with a watch", errGap)
	}
	ctx, cancel := context.WithTimeout(ctx, repairTime)
	defer cancel()
	stream, err := watchFrom(ctx, a.Client, h.First-1)
	if err != nil {
		return err
	}
	w, err := newSegmentWriter()
	if err != nil {
		return err
	}
	f := &follower{cluster: lineage.Cluster, last: Revision{Number: h.First - 1}}
	for f.last.Number < h.Last {
		answer, err := stream.Recv()
		if err != nil {
			return fmt.Errorf("watch etcd: %w", err)
		}
		revisions, err := f.take(answer)
		if err != nil {
			return err
		}
		for _, r := range revisions {
			if r.After, r.Time = h.From, h.To; r.Number > h.Last {
				break
			}
			if err := a.leases.write(ctx, w, r); err != nil {
				return err
			}
		}
	}
	_, err = a.handOver(ctx, lineage.ID, w)
	return err
}
