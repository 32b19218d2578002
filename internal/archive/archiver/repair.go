package archiver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
)

// repairTime bounds one attempt to refetch revisions that the store has lost.
const repairTime = 2 * time.Minute

// repairPause is the delay between repairs. A store's listings can lag behind its writes, and until they catch up each
// listing would request another full copy.
const repairPause = 5 * time.Minute

// repairs pass what the store has lost from the listing code to the archiving code.
type repairs struct {
	previous report.Report // the result of the previous survey
	wanted   chan report.Report
	due      chan dueCopy
	// lastStart is when the last repair started.
	lastStart time.Time
	// unfillable are the first revisions of holes that etcd cannot fill any more.
	unfillable map[int64]bool
}

// dueCopy is a full copy that a repair needs.
type dueCopy struct {
	because string
	// avoided are the names that it must not use: the names of damaged objects, which are never overwritten.
	avoided []string
}

func newRepairs() *repairs {
	return &repairs{wanted: make(chan report.Report, 1), due: make(chan dueCopy), unfillable: map[int64]bool{}}
}

// Survey lists the current lineage. Missing revisions are archived again once two listings agree, because a single
// listing can lag behind the uploads of some storage products. If again is true, the caller should repeat the call
// soon. Survey is not safe for concurrent use.
func (a *Archiver) Survey(ctx context.Context) (r report.Report, again bool, err error) {
	stored := a.State()
	r, err = a.surveyWithKeys(ctx, stored)
	if err != nil {
		return r, false, err
	}
	found := len(r.Holes) + len(r.Lost)
	r = withoutPending(r, stored)
	former := a.repairs.previous
	a.repairs.previous = r
	if former.Lineage != r.Lineage {
		former = report.Report{}
	}
	r.Holes, r.Lost = intersectHoles(r.Holes, former.Holes), intersectHoles(r.Lost, former.Lost)
	r.Undescribed = r.Undescribed && former.Undescribed
	open := slices.ContainsFunc(r.Holes, func(h report.Hole) bool { return h.Open })
	if len(r.Lost) > 0 || r.Undescribed || open {
		select {
		case a.repairs.wanted <- r:
		default: // a repair is in progress
		}
	}
	return r, open || r.NeedsKey() || r.Exposed.Newest || len(r.Holes)+len(r.Lost) < found, nil
}

// withoutPending drops the revisions that the log has yet to reach. A full copy can be stored before the segments that
// lead up to it, and a repair would hide their write times.
func withoutPending(r report.Report, stored report.State) report.Report {
	r.Holes, r.Lost = slices.Clone(r.Holes), slices.Clone(r.Lost)
	if stored.Revision == 0 { // just started: known gaps stay in the status, and only the end of the log is in doubt
		r.Lost = slices.DeleteFunc(r.Lost, func(h report.Hole) bool { return h.Last == r.Revision })
		return r
	}
	pending := func(h report.Hole) bool { return !h.Open && h.First > stored.Revision }
	r.Holes, r.Lost = slices.DeleteFunc(r.Holes, pending), slices.DeleteFunc(r.Lost, pending)
	for i, h := range r.Lost {
		if h.Last > stored.Revision {
			r.Lost[i].Last, r.Lost[i].To = stored.Revision, stored.Until
		}
	}
	return r
}

// intersectHoles returns the holes that two listings show. An open hole grows between listings.
func intersectHoles(now, before []report.Hole) []report.Hole {
	return slices.DeleteFunc(slices.Clone(now), func(h report.Hole) bool {
		return !slices.ContainsFunc(before, func(b report.Hole) bool { return b.First == h.First && b.Open == h.Open })
	})
}

// runRepairs archives again what the store has lost, as far as etcd still has it. It requests a full copy only if the
// newest state cannot be restored otherwise.
func (a *Archiver) runRepairs(ctx context.Context, lineage archive.Lineage) {
	for {
		var r report.Report
		select {
		case <-ctx.Done():
			return
		case r = <-a.repairs.wanted:
		}
		if r.Lineage != lineage.ID || time.Since(a.repairs.lastStart) < repairPause {
			continue
		}
		if r.Undescribed {
			if err := a.enqueueLineage(ctx, lineage); err != nil {
				a.Log.Warn("cannot rewrite the description of the lineage", "error", err)
			}
		}
		open := slices.IndexFunc(r.Holes, func(h report.Hole) bool { return h.Open })
		closed := a.fillHoles(ctx, lineage, r.Lost)
		if open >= 0 || closed > 0 { // an old gap that cannot be filled must not delay the next repair
			a.repairs.lastStart = time.Now()
		}
		if open < 0 || closed >= r.Holes[open].First {
			continue
		}
		select {
		case a.repairs.due <- dueCopy{because: r.Holes[open].Reason(), avoided: r.Marked}:
		case <-ctx.Done():
		}
	}
}

// fillHoles tries to fill each hole. It returns the first revision of the earliest hole from which on all were filled,
// or 0 if the last hole remains.
func (a *Archiver) fillHoles(ctx context.Context, lineage archive.Lineage, lost []report.Hole) (closed int64) {
	for _, h := range lost {
		if a.repairs.unfillable[h.First] {
			closed = 0
			continue
		}
		err := a.fillHole(ctx, lineage, h)
		a.Log.Info("revisions are missing from the store", "first", h.First, "last", h.Last, "archived again",
			err == nil, "error", err)
		switch {
		case err != nil:
			a.repairs.unfillable[h.First] = errors.Is(err, errGap)
			closed = 0
		case closed == 0:
			closed = h.First
		}
	}
	return closed
}

// fillHole watches a range of revisions again, and stores it. Its write times are bounded by the adjacent revisions.
func (a *Archiver) fillHole(ctx context.Context, lineage archive.Lineage, h report.Hole) error {
	if h.Last-h.First > maxBehind {
		return fmt.Errorf("%w: too many revisions to fetch with a watch", errGap)
	}
	ctx, cancel := context.WithTimeout(ctx, repairTime)
	defer cancel()
	stream, err := watchFrom(ctx, a.Client.ActiveConnection(), h.First-1, maxRepairResponse)
	if err != nil {
		return err
	}
	w, err := archive.NewSegmentWriter()
	if err != nil {
		return err
	}
	f := &follower{cluster: lineage.Cluster, last: archive.Revision{Number: h.First - 1}}
	for f.last.Number < h.Last {
		answer, err := stream.Recv()
		if isTooLarge(err) {
			return fmt.Errorf("%w: %w", errGap, err)
		}
		if err == nil {
			err = a.confirmMajority(ctx, answer.GetHeader())
		}
		if err != nil {
			return fmt.Errorf("watch etcd: %w", err)
		}
		revisions, err := f.addResponse(answer)
		if err != nil {
			return err
		}
		for _, r := range revisions {
			r.After, r.Time = h.From, h.To
			if r.Number > h.Last {
				break
			}
			if err := a.leases.writeRevision(ctx, w, r); err != nil {
				return err
			}
		}
	}
	_, err = a.enqueueSegment(ctx, lineage.ID, w)
	return err
}
