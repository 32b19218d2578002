package archive

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// Rivals compares a lineage with the others in its folder. It first records that the lineage supersedes those that an
// administrator has named, unless they are still being written. If its cluster has a later lineage, that takes its
// place, because the next snapshot continues it.
func Rivals(
	ctx context.Context, storage store.Store, lineage string, supersedes []string, now time.Time,
) (report.Rivalry, error) {
	all, err := readLineages(ctx, storage)
	if err != nil {
		return report.Rivalry{}, err
	}
	return rivalsIn(ctx, all, lastOfCluster(all, lineage), supersedes, now)
}

// lastOfCluster returns the last lineage with a copy from the same cluster as this one.
func lastOfCluster(all []indexedLineage, lineage string) string {
	var cluster uint64
	for _, l := range all {
		if l.ID == lineage || (cluster != 0 && l.Cluster == cluster && len(l.Fulls) > 0) {
			lineage, cluster = l.ID, l.Cluster
		}
	}
	return lineage
}

func rivalsIn(
	ctx context.Context, all []indexedLineage, lineage string, supersedes []string, now time.Time,
) (report.Rivalry, error) {
	own := slices.IndexFunc(all, func(l indexedLineage) bool { return l.ID == lineage })
	if own < 0 || len(all[own].Fulls) == 0 { // without a copy, it supersedes nothing yet
		return report.Rivalry{}, nil
	}
	r := report.Rivalry{Cluster: all[own].Cluster, StartedEmpty: all[own].startedEmpty(all)}
	for _, l := range findCandidates(all) {
		active := now.Before(l.activeUntil())
		switch {
		case l.ID == lineage:
		case slices.Contains(supersedes, l.ID) && !active:
			name := supersedesName(l.ID, l.lastWritten())
			if err := all[own].storage.Create(ctx, name, strings.NewReader("superseded\n")); err != nil {
				return report.Rivalry{}, err
			}
		default:
			rival := report.Rival{
				Lineage: l.ID, Began: l.describeOrigin(all), Earlier: l.Created.Before(all[own].Created), Active: active,
			}
			origin := all[own].dataOrigin()
			ofSource := origin.Lineage == l.ID || l.mirrorsSourceOf(origin, all)
			if ofSource && origin.Revision < l.lastRevision() {
				rival.Began += fmt.Sprintf("; this cluster lacks its writes after revision %d", origin.Revision)
			}
			rival.Revision, rival.Time = l.newestState()
			if spans := l.Spans(); l.endAfterHole(spans) != nil {
				rival.Restorable = spans[len(spans)-1].Last
			}
			r.Rivals = append(r.Rivals, rival)
		}
	}
	r.Rivals, r.Others = oldestAndNewest(r.Rivals), oldestAndNewest(listOtherLineages(all, lineage, now))
	return r, nil
}

func listOtherLineages(all []indexedLineage, lineage string, now time.Time) []report.Other {
	var list []report.Other
	for _, l := range all {
		spans := trimBackupSpans(l.WithoutDamaged().Spans(), l.Backups)
		if l.ID == lineage || len(spans) == 0 {
			continue
		}
		other := report.Other{Lineage: l.ID, From: firstSecond(spans[0].From)}
		if !now.Before(l.activeUntil()) {
			other.Until = lastSecond(spans[len(spans)-1])
		}
		list = append(list, other)
	}
	slices.SortStableFunc(list, func(a, b report.Other) int { return a.From.Compare(b.From) })
	return list
}

// oldestAndNewest drops the middle of a long list, because a report has to fit in a termination message.
func oldestAndNewest[T any](list []T) []T {
	if more := len(list) - maxListed; more > 0 {
		return slices.Delete(list, maxListed/2, maxListed/2+more)
	}
	return list
}
