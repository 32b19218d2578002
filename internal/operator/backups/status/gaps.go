package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

const (
	// maxGaps are the gaps that a status names.
	maxGaps = 20
	// newGap is how long a past gap still counts as recent. It cannot be filled.
	newGap = 24 * time.Hour
)

// gaps are the gaps that the archiver reports, each with the time when it was found.
func (v archiveView) gaps() []v1alpha1.ArchiveGap {
	was := v.Object.Status
	// It is not a failure if an archive continues in a folder that has gaps, or that held only snapshots until now.
	begins := ptr.Deref(was.Lineage, "") != v.Report.Lineage || was.RecoverableFrom == nil || was.NewestSnapshot != nil
	var gaps []v1alpha1.ArchiveGap
	holes, locked := slices.Clone(v.Report.Holes), v.Report.Locked
	if locked != nil {
		holes = slices.Insert(holes, 0, *locked)
		slices.SortStableFunc(holes, func(a, b report.Hole) int { return a.To.Compare(b.To) })
	}
	for _, h := range holes[max(0, len(holes)-maxGaps):] {
		g := gap(h)
		known := slices.IndexFunc(was.Gaps, func(k v1alpha1.ArchiveGap) bool { return k.From.Equal(g.From) })
		now := new(metav1.NewTime(v.Now.Truncate(time.Second)))
		switch {
		case locked != nil && h == *locked && (known < 0 || (!h.Open && !was.Gaps[known].To.Equal(g.To))):
			g.Noticed = now // also in a new archive, and when the loss of another key extends it
		case known >= 0:
			g.Noticed = was.Gaps[known].Noticed
		case !begins:
			g.Noticed = now
		}
		if h.Open { // its end would change all the time
			g.To = cmp.Or(g.Noticed, now)
			if known >= 0 {
				g.To = was.Gaps[known].To
			}
		}
		gaps = append(gaps, g)
	}
	return gaps
}

func gap(h report.Hole) v1alpha1.ArchiveGap {
	g := v1alpha1.ArchiveGap{
		From: new(metav1.NewTime(h.From.Truncate(time.Second))), To: new(metav1.NewTime(h.To.Truncate(time.Second))),
	}
	if h.Open {
		g.Open = &h.Open
	}
	if h.First > 0 {
		g.FirstRevision, g.LastRevision = &h.First, &h.Last
	}
	return g
}

// NewGaps are the gaps with missing revisions that are still open or recent.
func NewGaps(gaps []v1alpha1.ArchiveGap, now time.Time) []v1alpha1.ArchiveGap {
	return slices.DeleteFunc(slices.Clone(gaps), func(g v1alpha1.ArchiveGap) bool {
		nothing := g.FirstRevision != nil && *g.LastRevision < *g.FirstRevision
		return nothing || (!open(g) && (g.Noticed == nil || now.Sub(g.Noticed.Time) >= newGap))
	})
}

func open(g v1alpha1.ArchiveGap) bool { return ptr.Deref(g.Open, false) }

// moments says which moments cannot be restored because of the newest gap.
func moments(gaps []v1alpha1.ArchiveGap) string {
	text := func(t *metav1.Time) string { return t.UTC().Format(time.RFC3339) }
	newest := gaps[len(gaps)-1]
	said, until := "since "+text(newest.From), " until the next full copy is stored"
	if !open(newest) {
		said, until = "between "+text(newest.From)+" and "+text(newest.To), ""
	}
	if newest.FirstRevision != nil {
		said += fmt.Sprintf(" (revisions %d to %d)", *newest.FirstRevision, *newest.LastRevision)
	}
	said += " cannot be restored" + until
	if more := len(gaps) - 1; more > 0 {
		said += fmt.Sprintf("; status.gaps has %d more", more)
	}
	return said
}

// describeGaps says what is stored, and what is not.
func describeGaps(gaps []v1alpha1.ArchiveGap) string {
	switch n := len(gaps) - 1; {
	case n < 0:
		return "every revision is stored"
	case open(gaps[n]):
		return "new revisions are being stored. Points in time " + moments(gaps)
	default:
		return "every revision is stored now. Points in time " + moments(gaps)
	}
}

// revisionsMissing is the verdict on an open gap. The archiver closes the gap by itself, but needs running members.
func (v archiveView) revisionsMissing(gaps []v1alpha1.ArchiveGap) verdict {
	const reason = v1alpha1.ReasonRevisionsMissing
	missing := "backups are missing: points in time " + moments(gaps)
	if v.Hibernated() {
		return no(reasons.Of(reason).With(asleep + missing).Do(reasons.WakeToBackUp.With(v.Object.Spec.ClusterName)))
	}
	return no(reasons.Note(reason, missing))
}
