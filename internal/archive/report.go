package archive

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// IsHead reports whether an object only records that nothing was written. Its name begins with the lineage.
func IsHead(name string) bool {
	_, name, _ = strings.Cut(name, "/")
	return strings.HasPrefix(name, logname.HeadDir)
}

// IsFullCopy reports whether an object holds a full copy of the database.
func IsFullCopy(name string) bool { return strings.HasSuffix(name, fullSuffix) }

// Taken is an on-demand or scheduled copy.
type Taken struct {
	Lineage Lineage
	Full    Full
	// Time is when the cluster had this state. The copy is older if nothing was written since it was taken.
	Time time.Time
}

// maxProblem leaves room for the rest in the termination message of a container.
const maxProblem = 1200

// Report builds the report for the copy. The argument failed is an error that occurred after the copy was stored.
func (t Taken) Report(ctx context.Context, storage store.Store, failed error) (report.Made, error) {
	storage = store.Within(storage, t.Lineage.ID)
	survey, err := Survey(ctx, storage, report.State{})
	if err != nil {
		return report.Made{}, err
	}
	m := report.Made{
		Lineage: t.Lineage.ID, Revision: t.Full.Revision, Time: t.Time, Size: t.Full.Size, From: survey.From,
		Bytes: survey.Bytes, Locked: survey.Locked, Storage: survey.Storage,
	}
	if survey.Proof != nil {
		m.Etcd = survey.Proof.Etcd
	}
	if failed != nil {
		m.Problem = failed.Error()
		m.Problem = m.Problem[:min(len(m.Problem), maxProblem)]
	}
	return m, nil
}

// Survey reports the contents of a lineage. It checks for everything that an archiver knows it has stored, if any.
func Survey(ctx context.Context, storage store.Store, stored report.State) (report.Report, error) {
	c, err := ReadCatalog(ctx, storage)
	if err != nil {
		return report.Report{}, err
	}
	return history{Catalog: c, storage: storage}.survey(ctx, KeyChecks{}, stored)
}

// Surveyor surveys a folder repeatedly, with one listing each time unless a copy or a gap has appeared.
type Surveyor struct {
	Checks KeyChecks
	last   *[]history
}

// Survey combines the function of that name with Rivals.
func (s *Surveyor) Survey(
	ctx context.Context, folder store.Store, stored report.State, supersedes []string,
) (report.Report, error) {
	all, err := historiesSince(ctx, folder, s.last)
	if err != nil {
		return report.Report{}, err
	}
	s.last = &all
	own := history{Catalog: Catalog{undescribed: true}} // if all its objects are gone
	if i := slices.IndexFunc(all, func(h history) bool { return h.ID == stored.Lineage }); i >= 0 {
		own = all[i]
	}
	r, err := own.survey(ctx, s.Checks, stored)
	if err != nil || r.From.IsZero() {
		return r, err
	}
	rivalry, err := rivalsIn(ctx, all, stored.Lineage, supersedes, clock.Now(ctx))
	r.Rivalry = &rivalry
	return r, err
}

func (h history) survey(ctx context.Context, k KeyChecks, stored report.State) (report.Report, error) {
	c, err := k.check(ctx, h.storage, h.Sound(), maxOlderChecks)
	if err != nil {
		return report.Report{}, err
	}
	c.reached(stored.Revision, stored.Until)
	spans := spared(c.Spans(), c.Points)
	r := report.Report{Bytes: c.Bytes, Lost: c.lost(spans), Marked: c.Marked, Undescribed: c.undescribed}
	r.Lineage, r.Holes, r.Locked = stored.Lineage, c.holes(spans), c.lockedRange()
	if spans = spared(c.unlocked().Spans(), c.Points); len(spans) > 0 {
		last := spans[len(spans)-1]
		r.From, r.Until, r.Revision = spans[0].From, last.Until, last.Last
	}
	if base, found := c.Base(); found {
		r.Size = base.Size
	}
	r.DeniesDeletes = c.deniesDeletes
	if damaged := slices.DeleteFunc(slices.Clone(c.Marked), isSummary); len(damaged) > 0 {
		r.Damaged, r.LastDamaged = len(damaged), damaged[len(damaged)-1]
	}
	proofs, err := c.readProofs(ctx, h.storage)
	for _, p := range proofs {
		if !k[p.Full] && !slices.Contains(c.Marked, p.Full) {
			r.Proof = &p
		}
	}
	return r, err
}

// spared leaves out the copies before the window that are there only because they have a name.
func spared(spans []Span, points []Named) []Span {
	for len(spans) > 1 && spans[0].First == spans[0].Last &&
		slices.ContainsFunc(points, func(n Named) bool { return n.Revision == spans[0].First }) {
		spans = spans[1:]
	}
	return spans
}
