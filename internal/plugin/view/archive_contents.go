package view

import (
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/quorate/quorate/internal/archive/contents"
)

// shownSnapshots are listed one by one. Of more only the newest are: somebody looks for a line here in a hurry.
const shownSnapshots = 10

// Contents tells a person what can be restored from an archive. The newest comes last, where the eyes are.
func Contents(a contents.Archive, name string, now time.Time) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s in the store\n", name, Bytes(a.Bytes))
	w := contentsTable{tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)}
	for i, h := range a.Histories {
		goesOn := ""
		if i == len(a.Histories)-1 && i > 0 {
			goesOn = ", the one that goes on"
		}
		fmt.Fprintf(w, "\nHistory %s, %s%s\n", Clean(h.Lineage), Bytes(h.Bytes), goesOn)
		w.history(h)
	}
	_ = w.Flush() // it goes into memory
	b.WriteString("\n" + outcome(a, now) + "\n")
	return b.String()
}

// outcome ends with what most people want. After a disaster a cluster may have been created again, empty, and archived:
// then people want the state before that.
func outcome(a contents.Archive, now time.Time) string {
	last := a.Newests()
	switch n := len(last); {
	case len(a.Histories) == 0:
		return "Nothing is stored here yet."
	case n == 0:
		return "Nothing can be restored: there is no full copy."
	case n == 1:
		return newest(last[0], now)
	default:
		return fmt.Sprintf("%s\nWas the cluster lost, and created again? Then your data is in the history before: "+
			"%s ends with revision %d, of %s.", newest(last[n-1], now), Clean(last[n-2].Lineage), last[n-2].Newest.Revision,
			utc(last[n-2].Newest.Time))
	}
}

func newest(h contents.History, now time.Time) string {
	what := "The newest state"
	if n := len(h.Holes); n > 0 && h.Holes[n-1].After == nil {
		what += " that can be restored"
	}
	return fmt.Sprintf("%s is revision %d, of %s (%s ago).", what, h.Newest.Revision, utc(h.Newest.Time),
		Age(now.Sub(h.Newest.Time)))
}

func utc(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// contentsTable has a row for each thing that can be restored, and for each hole.
type contentsTable struct{ *tabwriter.Writer }

func (t contentsTable) at(what string, at time.Time, more string) {
	fmt.Fprintf(t, "  %s\t%s\t%s\n", what, utc(at), more)
}

func (t contentsTable) between(what string, from, to time.Time, more string) {
	fmt.Fprintf(t, "  %s\t%s to %s\t%s\n", what, utc(from), utc(to), more)
}

func (t contentsTable) history(h contents.History) {
	if h.Problem != "" {
		fmt.Fprintln(t, "  "+Clean(h.Problem))
	}
	for _, s := range h.Stretches {
		for _, hole := range h.Holes {
			if hole.After != nil && *hole.After == s.From {
				t.between("HOLE", hole.Before.Time, s.From.Time,
					revisions(hole.Before.Revision+1, s.From.Revision-1)+" are missing")
			}
		}
		t.between("any moment", s.From.Time, s.To.Time, revisions(s.From.Revision, s.To.Revision))
	}
	for _, hole := range h.Holes {
		if hole.Stored != nil {
			t.between("HOLE", hole.Before.Time, hole.Stored.Time,
				revisions(hole.Before.Revision+1, hole.Stored.Revision)+" cannot be restored: a part of them is missing")
		}
	}
	t.snapshots(h.Snapshots)
	for _, b := range h.Backups {
		what := Bytes(b.Bytes)
		if b.Gone {
			what = "its copy is gone from the store"
		}
		t.at("EtcdBackup", b.Time, fmt.Sprintf("%s: revision %d, %s", Clean(b.Name), b.Revision, what))
	}
}

func (t contentsTable) snapshots(list []contents.State) {
	if older := len(list) - shownSnapshots; older > 1 {
		t.between("snapshots", list[0].Time, list[older-1].Time, fmt.Sprintf("%d, which -o json lists", older))
		list = list[older:]
	}
	for _, s := range list {
		t.at("snapshot", s.Time, revisions(s.Revision, s.Revision))
	}
}

func revisions(first, last int64) string {
	if last <= first {
		return fmt.Sprintf("revision %d", first)
	}
	return fmt.Sprintf("revisions %d to %d", first, last)
}
