package archive

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// restoreBump is half of what a first restore adds at least. A cluster that starts empty does not
// reach it while its predecessor is still of interest.
const restoreBump = salvage.RevisionBump / 2

// candidates returns the histories that "the newest" can refer to: all that no other history has superseded.
// Invariant: a history drops out only if it stopped before its successor began, or if an administrator said so.
func candidates(all []history) []history {
	var left []history
	for i, h := range all {
		succeeded := slices.ContainsFunc(all[i+1:], func(later history) bool {
			return later.succeeds(h, all) && !later.ignores(h, all)
		})
		if h.highest() > 0 && !succeeded && !h.dismissed(all) {
			left = append(left, h)
		}
	}
	if len(left) == 0 && len(all) > 0 {
		return all[len(all)-1:] // nothing was stored yet
	}
	return left
}

// succeeds reports whether h took over from an earlier history. Every restore raises the revision above all earlier
// ones, whatever its data is, so only the origin shows that.
// Invariant: data is superseded only by a cluster that replaced its own, or by a restore that could have chosen it.
func (h history) succeeds(earlier history, all []history) bool {
	switch origin := h.origin(); {
	case h.highest() == 0, earlier.outlived(h):
		return false
	case earlier.highest() <= 1: // no key was ever written
		return true
	case origin.Cluster == 0: // etcd bootstrapped it, or it was restored before origins were recorded
		return h.begins() > earlier.highest()+restoreBump
	case origin.Replaces != 0 && origin.Replaces == earlier.Cluster:
		return true
	case earlier.origin().Cluster == origin.Cluster: // its volumes were reverted
		return false
	case h.continuesImportAfter(earlier, all):
		return false
	case origin.Supersedes != nil:
		return earlier.highest() <= origin.Supersedes[earlier.ID]
	default: // without that record, only a restore with a target can have passed over other lineages of this folder
		return origin.Lineage == earlier.ID || origin.Asked != "" && h.root(all).ID != h.ID
	}
}

// outlived reports whether h was still written after a later history began, as during a restore drill, or when a lost
// site comes back. An idle cluster counts, because its archiver keeps recording that nothing has changed.
func (h history) outlived(later history) bool {
	if h.lastWritten().After(later.Created) {
		return true
	}
	// The later cluster may have been restored long before its archiver started. A cluster that is replaced in place
	// keeps serving until the download is verified, and its owner agreed to discard those writes.
	origin := later.origin()
	return origin.Lineage != "" && origin.Replaces != h.Cluster && h.timeOf(h.highest()).After(origin.At)
}

// dismissed reports whether an administrator declared h superseded, and nothing was written to it since.
func (h history) dismissed(all []history) bool {
	return slices.ContainsFunc(all, func(other history) bool {
		until, named := other.supersedes[h.ID]
		return named && other.ID != h.ID && !h.lastWritten().Truncate(time.Millisecond).After(until)
	})
}

func (c Catalog) highest() int64 {
	revision, _ := c.newest()
	return revision
}

func (c Catalog) lastWritten() time.Time {
	_, at := c.newest()
	return at
}

// begins is the first revision of a history; 0 when it is not known.
func (h history) begins() int64 {
	if len(h.Fulls) == 0 {
		return 0
	}
	return slices.MinFunc(h.Fulls, func(a, b Full) int { return int(a.first() - b.first()) }).first()
}

// origin is where the cluster's first data came from. It is zero for a cluster that etcd bootstrapped, and for one
// that an earlier release restored.
func (h history) origin() salvage.Origin {
	for _, f := range h.Fulls {
		if f.Origin.Cluster != 0 && (f.Origin.Cluster == h.Cluster || h.Cluster == 0) {
			return f.Origin
		}
	}
	return salvage.Origin{}
}

// restoredUntracedAfter reports whether h began after another lineage with data that an earlier release restored,
// without recording from where.
func (h history) restoredUntracedAfter(earlier history) bool {
	return h.origin().Cluster == 0 && h.Cluster != earlier.Cluster && h.Created.After(earlier.Created) &&
		h.begins() > earlier.highest()+restoreBump
}

// root follows the restores within the folder back to the history with which the data of h first appeared in it.
func (h history) root(all []history) history {
	for _, source := range slices.Backward(all) {
		if source.ID == h.origin().Lineage && source.Created.Before(h.Created) {
			h = source
		}
	}
	return h
}

// continuesImportAfter reports whether h restores a history that came from a file or another folder after an earlier
// one. Rolling that data back says nothing about the earlier history.
func (h history) continuesImportAfter(earlier history, all []history) bool {
	root := h.root(all)
	return root.ID != h.ID && root.origin().Cluster != 0 && !root.origin().Recovered &&
		earlier.Created.Before(root.Created)
}

// ignores reports whether the data of h goes back to a cluster that started empty after an earlier history with data.
// Restoring that data says nothing about the earlier history.
func (h history) ignores(earlier history, all []history) bool {
	h = h.root(all)
	return earlier.highest() > 1 && earlier.Created.Before(h.Created) && h.startedEmpty(all)
}

// rolledBack reports whether the same cluster wrote an earlier history, as after its volumes were reverted.
func (h history) rolledBack(all []history) bool {
	return h.Cluster != 0 && slices.ContainsFunc(all, func(o history) bool {
		return o.Cluster == h.Cluster && o.Created.Before(h.Created)
	})
}

// startedEmpty reports whether the cluster started without data although the folder already had some.
func (h history) startedEmpty(all []history) bool {
	return len(h.Fulls) > 0 && h.begins() < restoreBump && !h.rolledBack(all) &&
		slices.ContainsFunc(all, func(o history) bool { return o.highest() > 1 && o.Created.Before(h.Created) })
}

// began says how a history began, so that users can tell it from the others.
func (h history) began(all []history) string {
	at := timeText(h.Created)
	switch origin := h.origin(); {
	case h.rolledBack(all):
		return "began at " + at + " when its cluster was rolled back"
	case origin.Recovered:
		return "began at " + at + " with a recovery from quorum loss"
	case origin.Lineage != "" && h.root(all).ID == h.ID:
		return fmt.Sprintf("began at %s with a restore of %s, not in this folder", at, origin.Lineage)
	case origin.Lineage != "":
		return fmt.Sprintf("began at %s with a restore of %s at revision %d", at, origin.Lineage, origin.Revision)
	case h.begins() >= restoreBump:
		return "began at " + at + " with restored data"
	case h.startedEmpty(all):
		return "started EMPTY at " + at + ", without the earlier data"
	default:
		return "the original data, archived since " + at
	}
}

// label describes a history in one phrase.
func (h history) label(all []history) string {
	revision, at := h.newest()
	return fmt.Sprintf("%s ends at %s (%s)", h.ID, report.Moment{Revision: revision, Time: at}, h.began(all))
}
