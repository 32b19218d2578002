package podresult

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// OwnLog is the entry in DataCheck.Witnesses that says that a volume's own write-ahead log confirms its database.
const OwnLog = "its write-ahead log"

// DataCheck is the result of comparing the keys of one volume or archive with independent copies, the witnesses: the
// other sources, and its own write-ahead log.
type DataCheck struct {
	// Witnesses names the copies that confirm all or some of the source's revisions.
	Witnesses []string
	// Verified reports whether the witnesses together confirm every key, and nothing contradicts the source.
	Verified bool
	// UncheckedFrom and UncheckedTo are the first and last revision that no other copy confirms, or 0.
	UncheckedFrom, UncheckedTo int64
	// ContradictedBy are the other volumes and archives that show the checked data to be wrong.
	ContradictedBy []string
	// DisputedBy are the other volumes and archives that disagree with the checked data, where nothing decides which is
	// right.
	DisputedBy []string
	// AbandonedIn names an archive that holds writes which the checked data lacks, in a history that a rollback of the
	// volumes has undone (DataReport.Abandoned).
	AbandonedIn string
}

// LineageName names, for messages, one lineage (an unbroken sequence of revisions) of the archive named source.
func LineageName(lineage, source string) string { return "lineage " + lineage + " of " + source }

// String describes the check as a part of a sentence.
func (c DataCheck) String() string {
	switch {
	case len(c.ContradictedBy) > 0:
		return "contradicted by " + strings.Join(c.ContradictedBy, " and ")
	case len(c.DisputedBy) > 0:
		return "differs from " + strings.Join(c.DisputedBy, " and ") + ", and nothing shows which is right"
	case c.Verified:
		return "verified against " + strings.Join(c.Witnesses, " and ")
	case len(c.Witnesses) > 0 && c.UncheckedFrom == c.UncheckedTo:
		return fmt.Sprintf("matches %s, but revision %d is not checked", strings.Join(c.Witnesses, " and "), c.UncheckedTo)
	case len(c.Witnesses) > 0:
		return fmt.Sprintf("matches %s, but revisions %d to %d are not checked", strings.Join(c.Witnesses, " and "),
			c.UncheckedFrom, c.UncheckedTo)
	default:
		return "not checked"
	}
}

// CrossCheckSources compares the volumes and archives that hold one cluster's data with each other, and returns the
// result for each name. Only usable reports with a fingerprint take part.
func CrossCheckSources(reports map[string]DataReport) map[string]DataCheck {
	all := reportsBySource(maps.Clone(reports))
	maps.DeleteFunc(all, func(_ string, r DataReport) bool { return !r.IsUsable() || r.Revision == 0 })
	checks := map[string]DataCheck{}
	for name := range all {
		checks[name] = all.checkSource(name)
	}
	return checks
}

// reportsBySource holds the reports of the volumes and archives that can be compared, by their names.
type reportsBySource map[string]DataReport

// checkSource compares the named volume or archive with all others.
// Invariant: a source is verified only if its log takes over at or before the revision that another source confirms.
func (w reportsBySource) checkSource(name string) DataCheck {
	var c DataCheck
	r, confirmed := w[name], int64(1) // revision 1 has no keys
	for _, by := range slices.Sorted(maps.Keys(w)) {
		other := w[by]
		at, same := compareHashes(r, other, r.Revision)
		if same && other.Abandoned != "" {
			c.DisputedBy, c.AbandonedIn = append(c.DisputedBy, LineageName(other.Abandoned, by)), by
		}
		switch {
		case by == name:
		case w.refutesSource(other, r):
			c.ContradictedBy = append(c.ContradictedBy, by)
		case w.refutesSource(r, other):
		case !same:
			c.DisputedBy = append(c.DisputedBy, by)
		case at > 1:
			c.Witnesses, confirmed = append(c.Witnesses, by), max(confirmed, at)
		}
	}
	if r.Logged > 0 {
		c.Witnesses = append(c.Witnesses, OwnLog)
	}
	if unlogged := r.Revision - r.Logged; unlogged > confirmed {
		c.UncheckedFrom, c.UncheckedTo = confirmed+1, unlogged
	}
	c.Verified = len(c.Witnesses) > 0 && c.UncheckedTo == 0 && len(c.ContradictedBy)+len(c.DisputedBy) == 0
	return c
}

// refutesSource reports whether the data in report a shows that the data in report b is wrong.
// Invariant: an archive is never outvoted. Restored volumes that took writes agree with each other, although they all
// lack writes that the archive has.
func (w reportsBySource) refutesSource(a, b DataReport) bool {
	at, same := compareHashes(a, b, a.Revision)
	_, sameCommitted := compareHashes(a, b, min(a.CommittedRevision(), b.CommittedRevision()))
	switch {
	case same:
		return lacksCommittedWrites(b, a)
	case a.Superseded != b.Superseded:
		return b.Superseded
	case sameCommitted && (overwroteUncommittedWrites(a, b, at) || overwroteUncommittedWrites(b, a, at)):
		return overwroteUncommittedWrites(a, b, at)
	default:
		return b.Lineage == "" && w.countEvidenceForFirst(a, b) > w.countEvidenceForFirst(b, a)
	}
}

// lacksCommittedWrites reports whether the source r claims to have applied all of the other's log, but has fewer
// revisions.
func lacksCommittedWrites(r, other DataReport) bool {
	return other.LastIndex > 0 && r.Revision < other.CommittedRevision() &&
		cmp.Or(cmp.Compare(r.LastTerm, other.LastTerm), cmp.Compare(r.LastIndex, other.LastIndex)) >= 0
}

// overwroteUncommittedWrites reports whether a difference at a revision is explained by proposals in b that a later
// leader replaced.
func overwroteUncommittedWrites(a, b DataReport, at int64) bool {
	return at > b.CommittedRevision() && (a.Lineage != "" || a.LastTerm > b.LastTerm)
}

// countEvidenceForFirst counts the evidence for a against b: the sources that agree with a, and checksums over all of
// its keys. An archive and a complete log have such checksums, but a database does not.
func (w reportsBySource) countEvidenceForFirst(a, b DataReport) int {
	n := 0
	if a.Lineage != "" || a.Revision-a.Logged <= 1 {
		n++
	}
	for _, third := range w {
		at, likeA := compareHashes(third, a, third.Revision)
		if _, likeB := compareHashes(third, b, third.Revision); at > 0 && likeA && !likeB {
			n++
		}
	}
	return n
}

// compareHashes compares two sources at the highest revision up to limit for which both have a hash. If there is none,
// it returns 0 and true.
func compareHashes(a, b DataReport, limit int64) (at int64, same bool) {
	for revision := range a.Hashes {
		if _, both := b.Hashes[revision]; both && revision <= limit {
			at = max(at, revision)
		}
	}
	return at, a.Hashes[at] == b.Hashes[at]
}
