package objects

import (
	"maps"
	"slices"
	"time"
)

const (
	// Deletions in one namespace belong together unless they are further apart than this. Revisions count only if the
	// times are unknown.
	burstPause, burstRevisions = 5 * time.Minute, 1000
	// adjacentRevisions is the same for a cluster-scoped object, which nothing else ties to the others.
	adjacentRevisions = 20
	// openBursts is how many of the latest bursts a deletion is compared with.
	openBursts = 50
)

// follows reports whether a moment is no more than a pause after another.
func (m moment) follows(earlier moment) bool {
	if m.at.IsZero() || earlier.at.IsZero() {
		return m.revision-earlier.revision <= burstRevisions
	}
	return m.at.Sub(earlier.at) <= burstPause
}

func (d deletion) isUninstall() bool {
	_, isRecord := helmRelease(d.name)
	return isRecord && d.began != d.ended
}

func (d deletion) isDuring(other deletion) bool {
	return other.began.revision <= d.began.revision && d.began.revision <= other.ended.revision
}

// burst is a series of deletions that may be one accident.
type burst struct {
	deletions []deletion
	first     int64
	last      moment
	// containers are the namespaces and definitions of its objects.
	containers map[Name]bool
	// reach is the revision up to which a deletion in any namespace belongs to it.
	reach int64
	// closed keeps it from attracting the objects of a Helm release that was upgraded since.
	closed bool
}

func newBurst(d deletion) *burst {
	b := &burst{
		deletions: []deletion{d}, first: d.began.revision, last: d.ended,
		containers: map[Name]bool{d.name.home(): true, d.name.definition(): true},
	}
	if d.isUninstall() {
		b.reach = d.ended.revision
	} else if d.name.home().Name == "" {
		b.reach = d.ended.revision + adjacentRevisions
	}
	return b
}

func (b *burst) continuesWith(d deletion) bool {
	gap := d.began.revision - b.last.revision
	switch {
	case b.closed, gap > 0 && (!d.began.follows(b.last) || d.created > b.first): // no state has both
		return false
	case d.name.home().Name == "":
		return gap <= adjacentRevisions || b.containers[d.name]
	default:
		return d.began.revision <= b.reach || b.containers[d.name.home()]
	}
}

func (b *burst) absorb(later *burst) {
	b.deletions = append(b.deletions, later.deletions...)
	maps.Copy(b.containers, later.containers)
	b.first, b.reach = min(b.first, later.first), max(b.reach, later.reach)
	if later.last.revision > b.last.revision {
		b.last = later.last
	}
}

// group returns the deletions of each burst that is not undone, in the order in which they began.
func group(deletions []deletion) (groups [][]deletion) {
	var bursts []*burst
	for _, d := range deletions {
		joined := newBurst(d)
		for i := len(bursts) - 1; i >= max(0, len(bursts)-openBursts); i-- {
			if b := bursts[i]; b.continuesWith(d) {
				b.absorb(joined)
				joined, bursts = b, slices.Delete(bursts, i, i+1)
			} else if d.isUninstall() && d.created > b.first {
				b.closed = b.closed || b.containers[d.name.home()]
			}
		}
		bursts = append(bursts, joined)
	}
	for _, b := range bursts {
		if slices.ContainsFunc(b.deletions, func(d deletion) bool { return d.back == 0 }) {
			slices.SortFunc(b.deletions, byBeginning)
			groups = append(groups, b.deletions)
		}
	}
	return groups
}
