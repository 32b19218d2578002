package view

import (
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/quorate/quorate/internal/archive/contents"
)

// shownSnapshots is how many of the latest snapshots are listed individually.
const shownSnapshots = 10

// Contents renders the restore points of an archive, with the latest last.
func Contents(a contents.Archive, name string, now time.Time) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s stored\n", name, Bytes(a.Bytes))
	w := contentsTable{tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)}
	for i, h := range a.Histories {
		goesOn := ""
		if i == len(a.Histories)-1 && i > 0 {
			goesOn = " (current)"
		}
		fmt.Fprintf(w, "\nLineage %s, %s%s\n", Clean(h.Lineage), Bytes(h.Bytes), goesOn)
		w.history(h)
	}
	_ = w.Flush() // it goes into memory
	b.WriteString("\n" + outcome(a, now) + "\n")
	return b.String()
}

// outcome names the latest state. It also names the previous lineage, because after a disaster the latest one may
// belong to an empty, recreated cluster.
func outcome(a contents.Archive, now time.Time) string {
	last := a.Newests()
	switch n := len(last); {
	case len(a.Histories) == 0:
		return "Nothing is stored here yet."
	case n == 0:
		return "Nothing can be restored: there is no full backup."
	case n == 1:
		return newest(last[0], now)
	default:
		return fmt.Sprintf("%s\nIf the cluster was lost and recreated, your data is in the previous lineage: %s ends "+
			"at revision %d, from %s.", newest(last[n-1], now), Clean(last[n-2].Lineage), last[n-2].Newest.Revision,
			utc(last[n-2].Newest.Time))
	}
}

func newest(h contents.History, now time.Time) string {
	what := "The latest state"
	if n := len(h.Holes); n > 0 && h.Holes[n-1].After == nil {
		what += " that can be restored"
	}
	return fmt.Sprintf("%s is revision %d, from %s (%s ago).", what, h.Newest.Revision, utc(h.Newest.Time),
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
				t.between("GAP", hole.Before.Time, s.From.Time,
					revisions(hole.Before.Revision+1, s.From.Revision-1)+" are missing")
			}
		}
		t.between("any time", s.From.Time, s.To.Time, revisions(s.From.Revision, s.To.Revision))
	}
	for _, hole := range h.Holes {
		if hole.Stored != nil {
			t.between("GAP", hole.Before.Time, hole.Stored.Time,
				revisions(hole.Before.Revision+1, hole.Stored.Revision)+" cannot be restored: some are missing")
		}
	}
	t.snapshots(h.Snapshots)
	for _, b := range h.Backups {
		what := Bytes(b.Bytes)
		if b.Gone {
			what = "missing from storage"
		}
		t.at("EtcdBackup", b.Time, fmt.Sprintf("%s: revision %d, %s", Clean(b.Name), b.Revision, what))
	}
}

func (t contentsTable) snapshots(list []contents.State) {
	if older := len(list) - shownSnapshots; older > 1 {
		t.between("snapshots", list[0].Time, list[older-1].Time, fmt.Sprintf("%d (listed with -o json)", older))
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
