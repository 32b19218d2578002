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

// indexedLineage is a lineage with its index and its part of the store.
type indexedLineage struct {
	Lineage
	LineageIndex
	storage store.Store
}

func readLineages(ctx context.Context, storage store.Store) ([]indexedLineage, error) {
	return rereadLineages(ctx, storage, nil)
}

// rereadLineages needs only one listing of the folder if that agrees with the previous result.
func rereadLineages(ctx context.Context, storage store.Store, before *[]indexedLineage) ([]indexedLineage, error) {
	storage = CacheDescriptions(storage)
	agree := func(now, before []indexedLineage) bool {
		return slices.EqualFunc(now, before, func(a, b indexedLineage) bool {
			return a.ID == b.ID && a.agreesWith(b.LineageIndex)
		})
	}
	return listUntilAgreed(before, agree, func() ([]indexedLineage, error) { return indexLineages(ctx, storage) })
}

func indexLineages(ctx context.Context, storage store.Store) ([]indexedLineage, error) {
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
	var all []indexedLineage
	for _, l := range lineages {
		entry := indexedLineage{Lineage: l, storage: store.Within(storage, l.ID)}
		if entry.LineageIndex, err = newIndex(ctx, entry.storage, within[l.ID]); err != nil {
			return nil, err
		}
		entry.Cluster = cmp.Or(entry.Cluster, entry.dataOrigin().Cluster) // a lifecycle rule expires the description first
		all = append(all, entry)
	}
	return all, nil
}

// chooseLineage finds the lineage that a target refers to. If several match, the error lists them, because an archive
// cannot know which one the user wants.
func chooseLineage(all []indexedLineage, t Target) (indexedLineage, error) {
	var could []indexedLineage
	switch {
	case len(all) == 0:
		return indexedLineage{}, ErrEmpty
	case t.Lineage != "":
		could = slices.DeleteFunc(slices.Clone(all), func(l indexedLineage) bool { return l.ID != t.Lineage })
		if len(could) == 0 {
			return indexedLineage{}, Refuse(fmt.Errorf("lineage %s does not exist; the archive has %s", t.Lineage, idsOf(all)))
		}
	case t.Name != "":
		could = lineagesWithBackup(all, t.Name)
	case !t.Time.IsZero():
		could = lineagesActiveAt(all, t.Time)
	case t.Revision > 0:
		could = lineagesWithRevision(all, t.Revision)
	default:
		could = findCandidates(all)
	}
	if len(could) > 1 || len(could[0].namesakes(t.Name)) > 1 {
		return indexedLineage{}, t.refuseAmbiguous(could, all)
	}
	return could[0], nil
}

// lineagesActiveAt returns the lineages that were being written at a time. If none was, as between scheduled snapshots,
// it returns those that were the newest then.
func lineagesActiveAt(all []indexedLineage, t time.Time) []indexedLineage {
	begun := slices.DeleteFunc(slices.Clone(all), func(l indexedLineage) bool { return l.Created.After(t) })
	if len(begun) == 0 {
		return all[:1]
	}
	living := slices.DeleteFunc(slices.Clone(begun), func(l indexedLineage) bool { return l.lastWritten().Before(t) })
	if len(living) == 0 {
		return findCandidates(begun)
	}
	meant := slices.DeleteFunc(slices.Clone(living), func(l indexedLineage) bool { return l.isDismissed(all) })
	if len(meant) > 0 {
		return meant
	}
	return living
}

// lineagesWithRevision returns the lineages whose range includes a revision, or the last lineage if there are none.
func lineagesWithRevision(all []indexedLineage, revision int64) []indexedLineage {
	had := slices.DeleteFunc(slices.Clone(all), func(l indexedLineage) bool {
		return revision > l.lastRevision() || revision < l.firstRevision()
	})
	if len(had) == 0 {
		return all[len(all)-1:]
	}
	return had
}

func lineagesWithBackup(all []indexedLineage, name string) []indexedLineage {
	has := slices.DeleteFunc(slices.Clone(all), func(l indexedLineage) bool {
		return !slices.ContainsFunc(l.Backups, func(n NamedBackup) bool { return n.Name == name }) &&
			!slices.ContainsFunc(l.Unreadable, func(d *Damaged) bool { return strings.HasPrefix(d.Object, pointDir+name+"/") })
	})
	if len(has) == 0 {
		return all[len(all)-1:]
	}
	return has
}

func idsOf(all []indexedLineage) string {
	var ids []string
	for _, l := range all {
		ids = append(ids, l.ID)
	}
	return joinAbridged(ids, ", ")
}
