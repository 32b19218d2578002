package archive

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// Rivalry is what keeps a restore of the newest state from choosing an archiver's own history.
type Rivalry struct {
	// Cluster is the ID of the archived cluster.
	Cluster uint64 `json:"cluster"`
	// Rivals are the other histories that it could mean, oldest first.
	Rivals []Rival `json:"rivals,omitempty"`
	// StartedEmpty reports whether the archived cluster started without the data that the folder already had.
	StartedEmpty bool `json:"startedEmpty,omitempty"`
	// Others are all other histories that can be restored, superseded or not, by their earliest time.
	Others []Other `json:"others,omitempty"`
}

// Other is the time range of another history in the same folder. Until is zero while it is being written.
type Other struct {
	Lineage string    `json:"lineage"`
	From    time.Time `json:"from"`
	Until   time.Time `json:"until,omitzero"`
}

// Rival is a history in the same folder that is not superseded.
type Rival struct {
	Lineage string `json:"lineage"`
	// Began says how it began, and Earlier reports whether that was before the archiver's own history.
	Began   string `json:"began"`
	Earlier bool   `json:"earlier,omitempty"`
	// Revision and Time are where it ends.
	Revision int64     `json:"revision"`
	Time     time.Time `json:"time"`
	// Restorable is the last revision that can be restored, if that is lower because of a hole.
	Restorable int64 `json:"restorable,omitempty"`
	// Active reports whether its archiver is running.
	Active bool `json:"active,omitempty"`
}

// Rivals compares a lineage with the others in its folder. It first records that the lineage supersedes those that an
// administrator has named, unless they are still being written.
func Rivals(
	ctx context.Context, storage store.Store, lineage string, supersedes []string, now time.Time,
) (Rivalry, error) {
	all, err := histories(ctx, storage)
	own := slices.IndexFunc(all, func(h history) bool { return h.ID == lineage })
	if err != nil || own < 0 || len(all[own].Fulls) == 0 { // without a copy, it supersedes nothing yet
		return Rivalry{}, err
	}
	r := Rivalry{Cluster: all[own].Cluster, StartedEmpty: all[own].startedEmpty(all)}
	for _, h := range candidates(all) {
		active := now.Before(h.activeUntil())
		switch {
		case h.ID == lineage:
		case slices.Contains(supersedes, h.ID) && !active:
			name := supersedesName(h.ID, h.lastWritten())
			if err := all[own].storage.Create(ctx, name, strings.NewReader("superseded\n")); err != nil {
				return Rivalry{}, err
			}
		default:
			rival := Rival{Lineage: h.ID, Began: h.began(all), Earlier: h.Created.Before(all[own].Created), Active: active}
			rival.Revision, rival.Time = h.newest()
			if spans := h.Spans(); h.behind(spans) != nil {
				rival.Restorable = spans[len(spans)-1].Last
			}
			r.Rivals = append(r.Rivals, rival)
		}
	}
	r.Rivals, r.Others = oldestAndNewest(r.Rivals), oldestAndNewest(others(all, lineage, now))
	return r, nil
}

func others(all []history, lineage string, now time.Time) []Other {
	var list []Other
	for _, h := range all {
		spans := spared(h.Sound().Spans(), h.Points)
		if h.ID == lineage || len(spans) == 0 {
			continue
		}
		other := Other{Lineage: h.ID, From: firstSecond(spans[0].From)}
		if !now.Before(h.activeUntil()) {
			other.Until = lastSecond(spans[len(spans)-1])
		}
		list = append(list, other)
	}
	slices.SortStableFunc(list, func(a, b Other) int { return a.From.Compare(b.From) })
	return list
}

// oldestAndNewest drops the middle of a long list, because a report has to fit in a termination message.
func oldestAndNewest[T any](list []T) []T {
	if more := len(list) - maxListed; more > 0 {
		return slices.Delete(list, maxListed/2, maxListed/2+more)
	}
	return list
}
