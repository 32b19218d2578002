package archive

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// history is a lineage with what it holds.
type history struct {
	Lineage
	Catalog
	storage store.Store
}

func histories(ctx context.Context, storage store.Store) ([]history, error) {
	return historiesSince(ctx, storage, nil)
}

// historiesSince needs only one listing of the folder if that agrees with the previous result.
func historiesSince(ctx context.Context, storage store.Store, before *[]history) ([]history, error) {
	storage = Remember(storage)
	agree := func(now, before []history) bool {
		return slices.EqualFunc(now, before, func(a, b history) bool { return a.ID == b.ID && a.agreesWith(b.Catalog) })
	}
	return listUntilAgreed(before, agree, func() ([]history, error) { return listHistories(ctx, storage) })
}

func listHistories(ctx context.Context, storage store.Store) ([]history, error) {
	objects, err := storage.List(ctx, "", skipSummarized())
	if err != nil {
		return nil, err
	}
	within := map[string][]store.Object{}
	for _, o := range objects {
		id, name, _ := strings.Cut(o.Name, "/")
		within[id] = append(within[id], store.Object{Name: name, Size: o.Size})
	}
	lineages, err := lineagesIn(ctx, storage, objects)
	if err != nil {
		return nil, err
	}
	var all []history
	for _, l := range lineages {
		h := history{Lineage: l, storage: store.Within(storage, l.ID)}
		if h.Catalog, err = newCatalog(ctx, h.storage, within[l.ID]); err != nil {
			return nil, err
		}
		h.Cluster = cmp.Or(h.Cluster, h.origin().Cluster) // a lifecycle rule expires the description first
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
		return history{}, ErrEmpty
	case t.Lineage != "":
		could = slices.DeleteFunc(slices.Clone(all), func(h history) bool { return h.ID != t.Lineage })
		if len(could) == 0 {
			return history{}, Refuse(fmt.Errorf("lineage %s does not exist; the archive has %s", t.Lineage, idsOf(all)))
		}
	case t.Name != "":
		could = withPoint(all, t.Name)
	case !t.Time.IsZero():
		could = livingAt(all, t.Time)
	case t.Revision > 0:
		could = withRevision(all, t.Revision)
	default:
		could = candidates(all)
	}
	if len(could) > 1 {
		return history{}, t.ambiguous(could, all)
	}
	return could[0], nil
}

// livingAt returns the histories that were being written at a time. If none was, as between scheduled snapshots, it
// returns those that were the newest then.
func livingAt(all []history, t time.Time) []history {
	begun := slices.DeleteFunc(slices.Clone(all), func(h history) bool { return h.Created.After(t) })
	if len(begun) == 0 {
		return all[:1]
	}
	living := slices.DeleteFunc(slices.Clone(begun), func(h history) bool { return h.lastWritten().Before(t) })
	if len(living) == 0 {
		return candidates(begun)
	}
	if meant := slices.DeleteFunc(slices.Clone(living), func(h history) bool { return h.dismissed(all) }); len(meant) > 0 {
		return meant
	}
	return living
}

// withRevision are the histories that have or had a revision; the last one where none did.
func withRevision(all []history, revision int64) []history {
	had := slices.DeleteFunc(slices.Clone(all), func(h history) bool {
		return revision > h.highest() || revision < h.begins()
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
	return listed(ids, ", ")
}
