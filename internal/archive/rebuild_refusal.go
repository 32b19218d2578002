package archive

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// ErrEmpty means that the store responded, and that the folder holds no lineage at all.
var ErrEmpty = Refuse(errors.New("there is no archive at this location (if it was deleted from a bucket with " +
	"versioning, see kubectl quorate explain undelete)"))

// Refuse marks an error that retrying does not fix.
func Refuse(err error) error { return &refusal{err} }

type refusal struct{ error }

func (r *refusal) Unwrap() error { return r.error }

// IsRefusal reports whether a restore failed for a reason that an administrator must resolve. Other errors, such as an
// unreachable store, may be temporary.
func IsRefusal(err error) bool {
	_, marked := errors.AsType[*refusal](err)
	return marked || isUnavailable(err) || IsDamaged(err) || errors.Is(err, store.ErrRefused)
}

// maxListed bounds the lineages or backups that a message names, so that it fits in a status.
const maxListed = 6

// joinAbridged joins texts. If there are too many, it keeps the oldest and the newest.
func joinAbridged(texts []string, separator string) string {
	if more := len(texts) - maxListed; more > 0 {
		texts = slices.Concat(texts[:maxListed/2],
			[]string{fmt.Sprintf("%d more (see kubectl quorate archive list)", more)}, texts[len(texts)-maxListed/2:])
	}
	return strings.Join(texts, separator)
}

func describeLineages(some, all []indexedLineage) string {
	var texts []string
	for _, l := range some {
		texts = append(texts, l.formatLabel(all))
	}
	return joinAbridged(texts, "; ")
}

// refuseAmbiguous is the refusal of a target that matches several lineages.
func (t Target) refuseAmbiguous(could, all []indexedLineage) error {
	if t.Name != "" {
		return t.refuseAmbiguousName(could, all)
	}
	how := "with --lineage"
	if t.Cluster != 0 {
		how = "in spec.restore.to.lineage (in place of ifEmpty, if that is set)"
	}
	return Refuse(fmt.Errorf("several lineages match, so choose one %s: %s", how, describeLineages(could, all)))
}

// AmbiguousName is the error for a backup name that several lineages or EtcdArchives have used. The newest need not be
// the wanted one: after a disaster, Git creates the EtcdBackup again, which may then back up an empty cluster.
type AmbiguousName struct {
	Namesakes []contents.Namesake
	target    Target
}

func (a *AmbiguousName) Error() string {
	var choices []string
	for _, n := range a.Namesakes {
		choices = append(choices, fmt.Sprintf("for %s, %s", n.Description, a.howToChoose(n)))
	}
	return fmt.Sprintf("several backups are named %s: %s", a.target.Name, joinAbridged(choices, "; "))
}

func (a *AmbiguousName) howToChoose(n contents.Namesake) string {
	switch inManifest := a.target.Cluster != 0; {
	case inManifest && n.Revision > 0:
		return fmt.Sprintf("set spec.restore.to to {revision: %d, lineage: %s}", n.Revision, n.Lineage)
	case inManifest:
		return "set spec.restore.to.lineage to " + n.Lineage
	case n.Revision > 0:
		return fmt.Sprintf("restore with --revision=%d --lineage=%s", n.Revision, n.Lineage)
	default:
		return fmt.Sprintf("restore with --backup=%s --lineage=%s", a.target.Name, n.Lineage)
	}
}

func (t Target) refuseAmbiguousName(could, all []indexedLineage) error {
	refused := &AmbiguousName{target: t}
	for _, l := range could {
		backups, origin := l.namesakes(t.Name), " (lineage: "+l.describeOrigin(all)+")"
		if len(backups) == 0 {
			refused.Namesakes = append(refused.Namesakes,
				contents.Namesake{Lineage: l.ID, Description: "the one whose date is unreadable" + origin})
		}
		for _, n := range backups {
			choice := contents.Namesake{
				Lineage: l.ID, Description: fmt.Sprintf("the one of %s at revision %d%s", timeText(n.Time), n.Revision, origin),
			}
			if len(backups) > 1 {
				choice.Revision = n.Revision
			}
			refused.Namesakes = append(refused.Namesakes, choice)
		}
	}
	return Refuse(refused)
}

// requestKey identifies a one-time restore within its lineage. It is "" for the newest state, which is never stale. It
// is part of a stored format.
func (t Target) requestKey() string {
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
		At: now.UTC(), Replaces: t.Replaces, Lineage: p.Lineage.ID, Revision: p.Path.Revision, Asked: t.requestKey(),
		Supersedes: p.known, SourceCluster: p.sourceCluster,
	}
}

// refuseIfStale refuses a one-time restore from l that was left in a manifest after it ran. Its record in the namespace
// is lost in a disaster, but the lineage that began with it also records it.
// Invariant: the same restore runs again only with a consent that no earlier run has used.
func (t Target) refuseIfStale(l indexedLineage, all []indexedLineage) error {
	if t.Cluster == 0 || t.requestKey() == "" {
		return nil
	}
	runs := slices.DeleteFunc(slices.Clone(all), func(later indexedLineage) bool {
		same := later.dataOrigin().Lineage == l.ID && later.dataOrigin().Asked == t.requestKey()
		return (!same && !later.restoredUntracedAfter(l)) || later.isDismissed(all)
	})
	used := slices.ContainsFunc(runs, func(run indexedLineage) bool { return run.dataOrigin().Replaces == t.Replaces })
	if len(runs) == 0 || (t.Replaces != 0 && !used) {
		return nil
	}
	newest := findCandidates(all)
	how := "remove spec.restore.to"
	if len(newest) > 1 {
		how = "set spec.restore.to to only the lineage that you want"
	}
	last := runs[len(runs)-1]
	ran := "already ran at " + timeText(last.dataOrigin().At)
	if last.restoredUntracedAfter(l) {
		ran = "may be the one that an earlier release of the operator ran before " + timeText(last.Created)
	}
	return Refuse(fmt.Errorf("this restore (%s) %s, and running it again would discard everything written "+
		"since. To restore the newest data, %s: %s. To go back to the same point on purpose, set spec.restore.replaces "+
		"to %q", t.requestKey(), ran, how, describeLineages(newest, all),
		strconv.FormatUint(t.Cluster, 16)))
}

func timeText(t time.Time) string { return t.UTC().Format(time.RFC3339) }
