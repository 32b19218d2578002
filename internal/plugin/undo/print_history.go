package undo

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/plugin/times"
)

// namedKeys is how many keys the line of a revision names.
const namedKeys = 2

// Table prints a history, one line for each revision.
type Table struct {
	Out     io.Writer
	History *History
	// Now has the reader's time zone.
	Now time.Time

	suspects                      suspects
	begun, changed, untimed, late bool
}

// Add prints an entry.
func (t *Table) Add(e Entry) error {
	if !t.begun {
		t.begun = true
		if err := t.row("REVISION", "TIME", "CHANGE"); err != nil {
			return err
		}
	}
	if e.Gap != nil {
		return t.row("...", "", t.gapText(*e.Gap))
	}
	c, at := e.Change, "-"
	t.changed = true
	t.suspects.add(c)
	switch {
	case c.Time.IsZero():
		t.untimed = true
	case c.Late:
		t.late, at = true, "<"+times.Format(c.Time.In(t.Now.Location()))
	default:
		at = times.Format(c.Time.In(t.Now.Location()))
	}
	return t.row(fmt.Sprint(c.Revision), at, changeText(c))
}

func (t *Table) row(revision, at, change string) error {
	if t.History.Log.Lineage == "" {
		_, err := fmt.Fprintf(t.Out, "%-10s  %s\n", revision, change)
		return err
	}
	_, err := fmt.Fprintf(t.Out, "%-10s  %-*s  %s\n", revision, len(times.Format(t.Now))+1, at, change)
	return err
}

func (t *Table) gapText(g Gap) string {
	if g.Skipped {
		return fmt.Sprintf("revisions %d to %d were not read: add --since %[1]d", g.First, g.Last)
	}
	if t.History.Log.Others != "" {
		return fmt.Sprintf("revisions %d to %d are not in this history: see --lineage below", g.First, g.Last)
	}
	return fmt.Sprintf("the changes of revisions %d to %d are no longer available", g.First, g.Last)
}

func changeText(c query.Change) string {
	if c.Count() == 1 {
		e := c.Events[0]
		if e.Action == query.Deleted {
			return fmt.Sprintf("%s %s", e.Action, Quote(e.Key))
		}
		return fmt.Sprintf("%s %s = %s", e.Action, Quote(e.Key), brief(e.Value, e.Size)) + leaseMark(e.Lease)
	}
	var totals, keys []string
	total := func(action query.Action, n int) {
		if n > 0 {
			totals = append(totals, fmt.Sprintf("%s %s", action, count(n, "key")))
		}
	}
	total(query.Deleted, c.Deleted)
	total(query.Created, c.Created)
	total(query.Updated, c.Updated)
	for _, e := range c.Events[:min(len(c.Events), namedKeys)] {
		keys = append(keys, Quote(e.Key))
	}
	if c.Count() > len(keys) {
		keys = append(keys, "...")
	}
	return strings.Join(totals, ", ") + ": " + strings.Join(keys, " ")
}

// Notes explain the table, once all entries are added.
func (t *Table) Notes() []string {
	var notes []string
	if !t.changed {
		notes = append(notes, fmt.Sprintf("No change of %s was found.", Quote(t.History.Keys.Prefix)))
	}
	if t.untimed && t.History.Log.Lineage != "" {
		notes = append(notes, "etcd records no times. A change without one is not in the archive's log, or not yet.")
	}
	if t.late {
		notes = append(notes, "A change with < was archived late, so it may be much older than its time.")
	}
	return append(notes, t.History.Notes()...)
}

// Notes say what the history leaves out.
func (h *History) Notes() []string {
	var notes []string
	if h.since.Revision > h.current {
		notes = append(notes, fmt.Sprintf("--since is beyond the last revision, which is %d.", h.current))
	}
	if h.NoArchive != "" {
		notes = append(notes, "etcd records no times. Only an archive does, but "+h.NoArchive+".")
	}
	if h.isRecentOnly() && h.First > firstRevision {
		notes = append(notes, fmt.Sprintf("This begins at revision %d. For older changes, add --since.", h.First))
	}
	if h.Log.Others != "" {
		notes = append(notes, "The archive has other histories, which --lineage selects: "+Escape([]byte(h.Log.Others)))
	}
	return notes
}

// jsonChange is a line of JSON output. Keys and values are escaped as in the table, because JSON cannot hold invalid
// UTF-8, and leaves some control characters as they are. The exact bytes are in base64.
type jsonChange struct {
	Revision int64       `json:"revision"`
	Time     time.Time   `json:"time,omitzero"`
	Late     bool        `json:"archivedLate,omitempty"`
	Created  int         `json:"created"`
	Updated  int         `json:"updated"`
	Deleted  int         `json:"deleted"`
	Keys     []jsonEvent `json:"keys"`
}

type jsonEvent struct {
	Action      query.Action `json:"action"`
	Key         string       `json:"key"`
	KeyBase64   []byte       `json:"keyBase64"`
	Value       *string      `json:"value,omitempty"`
	ValueBase64 []byte       `json:"valueBase64,omitempty"`
	ValueSize   int          `json:"valueSize"`
	Lease       string       `json:"lease,omitempty"`
}

// PrintJSON writes an entry as one line.
func (e Entry) PrintJSON(out io.Writer) error {
	if e.Gap != nil {
		return json.NewEncoder(out).Encode(map[string]*Gap{"gap": e.Gap})
	}
	c := e.Change
	line := jsonChange{
		Revision: c.Revision, Time: c.Time.UTC(), Late: c.Late, Created: c.Created, Updated: c.Updated, Deleted: c.Deleted,
	}
	for _, event := range c.Events {
		j := jsonEvent{Action: event.Action, Key: Escape(event.Key), KeyBase64: event.Key, ValueSize: event.Size}
		if event.Action != query.Deleted && len(event.Value) == event.Size {
			j.Value, j.ValueBase64 = new(Escape(event.Value)), event.Value
		}
		if event.Lease != 0 {
			j.Lease = leaseText(event.Lease)
		}
		line.Keys = append(line.Keys, j)
	}
	return json.NewEncoder(out).Encode(line)
}
