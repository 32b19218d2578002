package podresult

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// OwnLog is the entry in DataCheck.Witnesses for a source's own write-ahead log.
const OwnLog = "its write-ahead log"

// DataCheck is the result of comparing the keys of one volume or archive with independent copies, the witnesses: the
// other sources, and its own write-ahead log.
type DataCheck struct {
	// Witnesses names the copies that confirm all or some of the source's revisions.
	Witnesses []string
	// Verified reports whether the witnesses together confirm every key, and nothing contradicts the source.
	Verified bool
	// UncheckedFrom and UncheckedTo are the first and last revision that no witness covers, or 0.
	UncheckedFrom, UncheckedTo int64
	// ContradictedBy are the sources that show this one to be wrong.
	ContradictedBy []string
	// DisputedBy are the sources that disagree with this one, where nothing decides which is right.
	DisputedBy []string
	// AbandonedIn is an archive that holds other writes than the source in its DataReport.Abandoned lineage.
	AbandonedIn string
}

// LineageName names one lineage of the archive with the given source name.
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

// CrossCheck compares the sources of one cluster's history, by name. Only good sources with a fingerprint take part.
func CrossCheck(reports map[string]DataReport) map[string]DataCheck {
	all := witnesses(maps.Clone(reports))
	maps.DeleteFunc(all, func(_ string, r DataReport) bool { return !r.IsUsable() || r.Revision == 0 })
	checks := map[string]DataCheck{}
	for name := range all {
		checks[name] = all.checkSource(name)
	}
	return checks
}

// witnesses are the sources that can be compared, by name.
type witnesses map[string]DataReport

// checkSource weighs one source against the others.
// Invariant: a source is verified only if its log takes over at or before the revision that another source confirms.
func (w witnesses) checkSource(name string) DataCheck {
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

// refutesSource reports whether a shows that b is wrong.
// Invariant: an archive is never outvoted. Restored volumes that took writes agree with each other, although they all
// lack writes that the archive has.
func (w witnesses) refutesSource(a, b DataReport) bool {
	at, same := compareHashes(a, b, a.Revision)
	_, sameCommitted := compareHashes(a, b, min(a.Committed(), b.Committed()))
	switch {
	case same:
		return lacksWrites(b, a)
	case a.Superseded != b.Superseded:
		return b.Superseded
	case sameCommitted && (overwroteProposals(a, b, at) || overwroteProposals(b, a, at)):
		return overwroteProposals(a, b, at)
	default:
		return b.Lineage == "" && w.countSupport(a, b) > w.countSupport(b, a)
	}
}

// lacksWrites reports whether the source r claims to have applied all of the other's log, but has fewer revisions.
func lacksWrites(r, other DataReport) bool {
	return other.LastIndex > 0 && r.Revision < other.Committed() &&
		cmp.Or(cmp.Compare(r.LastTerm, other.LastTerm), cmp.Compare(r.LastIndex, other.LastIndex)) >= 0
}

// overwroteProposals reports whether a difference at a revision is explained by proposals in b that a later leader
// replaced.
func overwroteProposals(a, b DataReport, at int64) bool {
	return at > b.Committed() && (a.Lineage != "" || a.LastTerm > b.LastTerm)
}

// countSupport counts the evidence for a against b: the sources that agree with a, and checksums over all of its keys.
// An archive and a complete log have such checksums, but a database does not.
func (w witnesses) countSupport(a, b DataReport) int {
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
