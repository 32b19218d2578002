package archive

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// ErrEmpty means that the store responded, and that the folder holds no lineage at all.
var ErrEmpty = Refuse(errors.New("there is no archive at this location"))

// Refuse marks an error that retrying does not fix.
func Refuse(err error) error { return &refusal{err} }

type refusal struct{ error }

func (r *refusal) Unwrap() error { return r.error }

// Refused reports whether a restore failed for a reason that an administrator must resolve. Other errors, such as an
// unreachable store, may be temporary.
func Refused(err error) bool {
	return errors.As(err, new(*refusal)) || errors.As(err, new(*Unavailable)) || errors.As(err, new(*Damaged)) ||
		errors.Is(err, store.ErrRefused)
}

// maxListed bounds the histories or backups that a message names, so that it fits in a status.
const maxListed = 6

// listed joins texts. Of too many, it keeps the oldest and the newest.
func listed(texts []string, separator string) string {
	if more := len(texts) - maxListed; more > 0 {
		texts = slices.Concat(texts[:maxListed/2],
			[]string{fmt.Sprintf("%d more (see kubectl quorate archive list)", more)}, texts[len(texts)-maxListed/2:])
	}
	return strings.Join(texts, separator)
}

func labels(some, all []history) string {
	var texts []string
	for _, h := range some {
		texts = append(texts, h.label(all))
	}
	return listed(texts, "; ")
}

// ambiguous is the refusal of a target that matches several lineages.
func (t Target) ambiguous(could, all []history) error {
	how := "with --lineage"
	if t.Cluster != 0 {
		how = "in spec.restore.to.lineage (in place of ifEmpty, if that is set)"
	}
	return Refuse(fmt.Errorf("several lineages match, so choose one %s: %s", how, labels(could, all)))
}

// asked identifies a one-time restore within its lineage. It is "" for the newest state, which is never stale. It is
// part of a stored format.
func (t Target) asked() string {
	switch {
	case t.Name != "":
		return "backup " + t.Name
	case !t.Time.IsZero():
		return "time " + timeText(t.Time)
	case t.Revision > 0:
		return "revision " + strconv.FormatInt(t.Revision, 10)
	case t.Lineage != "":
		return "lineage " + t.Lineage
	default:
		return ""
	}
}

// Origin returns the record for a cluster that starts with the point's data.
func (p Point) Origin(t Target, now time.Time) salvage.Origin {
	return salvage.Origin{
		At: now.UTC(), Replaces: t.Replaces, Lineage: p.Lineage.ID, Revision: p.Path.Revision, Asked: t.asked(),
		Supersedes: p.known,
	}
}

// stale refuses a one-time restore from h that was left in a manifest after it ran. Its record in the namespace is lost
// in a disaster, but the history that began with it remembers.
// Invariant: the same restore runs again only with a consent that no earlier run has used.
func (t Target) stale(h history, all []history) error {
	if t.Cluster == 0 || t.asked() == "" {
		return nil
	}
	runs := slices.DeleteFunc(slices.Clone(all), func(later history) bool {
		same := later.origin().Lineage == h.ID && later.origin().Asked == t.asked()
		return !same && !later.restoredUntracedAfter(h) || later.dismissed(all)
	})
	used := slices.ContainsFunc(runs, func(run history) bool { return run.origin().Replaces == t.Replaces })
	if len(runs) == 0 || t.Replaces != 0 && !used {
		return nil
	}
	newest := candidates(all)
	how := "remove spec.restore.to"
	if len(newest) > 1 {
		how = "set spec.restore.to to only the lineage that you want"
	}
	last := runs[len(runs)-1]
	ran := "already ran at " + timeText(last.origin().At)
	if last.restoredUntracedAfter(h) {
		ran = "may be the one that an earlier release of the operator ran before " + timeText(last.Created)
	}
	return Refuse(fmt.Errorf("this restore (%s) %s, and running it again would discard everything written "+
		"since. To restore the newest data, %s: %s. To go back to the same point on purpose, set spec.restore.replaces "+
		"to %q", t.asked(), ran, how, labels(newest, all),
		strconv.FormatUint(t.Cluster, 16)))
}

func timeText(t time.Time) string { return t.UTC().Format(time.RFC3339) }
