package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/etcd/salvage"
)

// restoreBump is half of what a restore adds to the highest revision ever seen. A cluster that starts empty does not
// reach it while its predecessor is still of interest.
const restoreBump = salvage.RevisionBump / 2

// history is a lineage with what it holds.
type history struct {
	Lineage
	Catalogue
	store Store
}

func histories(ctx context.Context, store Store) ([]history, error) {
	lineages, err := Lineages(ctx, store)
	if err != nil {
		return nil, err
	}
	var all []history
	for _, l := range lineages {
		h := history{Lineage: l, store: Within(store, l.ID)}
		if h.Catalogue, err = ReadCatalogue(ctx, h.store); err != nil {
			return nil, err
		}
		all = append(all, h)
	}
	return all, nil
}

// choose finds the history that a target refers to. If several match, the error lists them, because an archive cannot
// know which one the user wants.
func choose(all []history, t Target) (history, error) {
	var could []history
	switch {
	case len(all) == 0:
		return history{}, errors.New("there is no archive at this location")
	case t.Lineage != "":
		could = slices.DeleteFunc(slices.Clone(all), func(h history) bool { return h.ID != t.Lineage })
		if len(could) == 0 {
			return history{}, fmt.Errorf("lineage %s does not exist; the archive has %s", t.Lineage, idsOf(all))
		}
	case t.Name != "":
		could = withPoint(all, t.Name)
	case !t.Time.IsZero():
		could = []history{livingAt(all, t.Time)}
	case t.Revision > 0:
		could = withRevision(all, t.Revision)
	default:
		could = goingOn(all)
	}
	if len(could) > 1 {
		return history{}, severalError(could)
	}
	return could[0], nil
}

// goingOn returns the histories that "the newest" can refer to. A history that began with a restore supersedes all
// earlier ones, because its revisions start far above theirs. One that began empty, as when a cluster is recreated
// after a disaster, does not.
func goingOn(all []history) []history {
	var left []history
	for i, h := range all {
		highest, _ := h.newest()
		if highest == 0 && i > 0 {
			continue // nothing was ever stored in it
		}
		if !slices.ContainsFunc(all[i+1:], func(later history) bool { return later.begins() > highest+restoreBump }) {
			left = append(left, h)
		}
	}
	if len(left) == 0 {
		return all[:1]
	}
	return left
}

// begins is the first revision of a history; 0 when it is not known.
func (h history) begins() int64 {
	if len(h.Fulls) == 0 {
		return 0
	}
	return slices.MinFunc(h.Fulls, func(a, b Full) int { return int(a.first() - b.first()) }).first()
}

// livingAt is the history that was written at a time: the last one that had begun.
func livingAt(all []history, t time.Time) history {
	living := all[0]
	for _, h := range all[1:] {
		if !h.Created.After(t) {
			living = h
		}
	}
	return living
}

// withRevision are the histories that have or had a revision; the last one where none did.
func withRevision(all []history, revision int64) []history {
	had := slices.DeleteFunc(slices.Clone(all), func(h history) bool {
		highest, _ := h.newest()
		return revision > highest || revision < h.begins()
	})
	if len(had) == 0 {
		return all[len(all)-1:]
	}
	return had
}

func withPoint(all []history, name string) []history {
	has := slices.DeleteFunc(slices.Clone(all), func(h history) bool {
		return !slices.ContainsFunc(h.Points, func(n Named) bool { return n.Name == name }) &&
			!slices.ContainsFunc(h.Unread, func(d *Damaged) bool { return strings.HasPrefix(d.Object, pointDir+name+"/") })
	})
	if len(has) == 0 {
		return all[len(all)-1:]
	}
	return has
}

func idsOf(all []history) string {
	var ids []string
	for _, h := range all {
		ids = append(ids, h.ID)
	}
	return strings.Join(ids, ", ")
}

func severalError(all []history) error {
	var texts []string
	for _, h := range all {
		revision, at := h.newest()
		texts = append(texts, fmt.Sprintf("%s ends at %s", h.ID, Moment{Revision: revision, Time: at}))
	}
	return fmt.Errorf("several histories match, so specify one as the lineage: %s", strings.Join(texts, "; "))
}
