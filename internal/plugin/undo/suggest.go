package undo

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/plugin/objects"
)

// Suggestion is an undo for what looks like an accident.
type Suggestion struct {
	// Title introduces the command.
	Title string
	Request
}

// Suggestions returns the undos to offer once all entries are added, and a note to print before them. If it is unclear
// where an accident begins or ends, there is one for each reading.
func (t *Table) Suggestions() (all []Suggestion, note string) {
	h, s := t.History, &t.suspects
	switch r := s.accident(); {
	case !t.changed:
		return nil, ""
	case s.kubernetes.Prefix != "":
		for _, suspect := range s.kubernetes.Suspects() {
			lead := "To bring back "
			if suspect.Partial {
				lead = "Or, if the rest was intended, only "
			}
			all = append(all, h.suggestObjects(s.kubernetes.Prefix, lead, suspect))
		}
		if len(all) == 0 {
			note = "To bring back a deleted Kubernetes object, use kubectl quorate undo with --object."
		}
		return all, note
	case h.since.Lineage != "" && !h.Log.Own:
		return nil, "To go back to a state of this history, use kubectl quorate undo with --revision and --lineage."
	case r == nil:
		return nil, "No change stands out. To take back a revision or a range, use kubectl quorate undo with --revert."
	default:
		return s.suggestReverts(h.Keys, r)
	}
}

func (h *History) suggestObjects(prefix, lead string, s objects.Suspect) Suggestion {
	r := Request{
		Keys: query.Range{Prefix: []byte(prefix)}, Objects: s.Objects,
		To: Target{Revision: s.Revision, Lineage: h.since.Lineage},
	}
	if h.since.isSet() && s.Revision == 0 {
		r.Since.Revision = h.First
	}
	title := strings.Join(slices.Concat([]string{lead + s.What + "."}, s.Caveats), " ")
	return Suggestion{Request: r, Title: Escape([]byte(strings.TrimSuffix(title, "."))) + ":"}
}

func (s *suspects) suggestReverts(keys query.Range, r *run) (all []Suggestion, note string) {
	readings := s.readings(r)
	if len(readings) == 0 {
		return nil, fmt.Sprintf("Revisions %d to %d stand out, but the history is too long to tell what belongs to them. "+
			"Shorten it with --since and --until, or use kubectl quorate undo with --revert.",
			r.revisions.first(), r.revisions.last())
	}
	if len(readings) > 1 {
		note = "etcd does not record who wrote what, so it is unclear which writes belong to the accident. Choose one:"
	}
	for _, reading := range readings {
		all = append(all, s.suggestRevert(keys, reading))
	}
	return all, note
}

// suggestRevert takes back the changes at some positions of the log.
func (s *suspects) suggestRevert(keys query.Range, reading []int) Suggestion {
	var sum tally
	for _, i := range reading {
		sum.add(s.log[i].tally)
	}
	r := Request{Keys: keys}
	for n, i := range reading {
		between := s.log[min(reading[max(0, n-1)]+1, i):i]
		// --only-deletions keeps the command short, where a list would have to leave out each put.
		bridged := sum.puts() == 0 && !slices.ContainsFunc(between, func(c logged) bool { return c.deleted > 0 })
		if n == 0 || (len(between) > 0 && !bridged) {
			r.Revert = append(r.Revert, query.Span{First: s.log[i].revision})
		}
		r.Revert[len(r.Revert)-1].Last = s.log[i].revision
		r.OnlyDeletions = r.OnlyDeletions || (len(between) > 0 && bridged)
	}
	title := fmt.Sprintf("To revert %s in %s", sum, Revisions{{First: r.Revert.first(), Last: r.Revert.last()}}.phrase())
	if kept := reading[len(reading)-1] - reading[0] + 1 - len(reading); kept > 0 {
		title += fmt.Sprintf(", but not %s in between", count(kept, "other change"))
	}
	if sum.created > 0 {
		title += ". This deletes the keys that are new"
	}
	return Suggestion{Title: title + ":", Request: r}
}

// tally counts writes.
type tally struct{ deleted, updated, created int }

func (t tally) puts() int { return t.updated + t.created }

func (t *tally) add(more tally) {
	*t = tally{t.deleted + more.deleted, t.updated + more.updated, t.created + more.created}
}

func (t tally) String() string {
	var parts []string
	for i, n := range []int{t.deleted, t.updated, t.created} {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("the %s of %s", []string{"deletion", "update", "creation"}[i], count(n, "key")))
		}
	}
	return strings.Replace(strings.Join(parts, " and "), " and ", ", ", max(0, len(parts)-2))
}
