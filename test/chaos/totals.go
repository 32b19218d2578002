package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/chaos/judge"
)

// aftermath is how long after a fault a gap may begin and still count as the fault's.
const aftermath = 2 * time.Second

// totals are the figures of several scenarios.
type totals struct {
	judge.Verdict
	scenarios, acts int
	length          time.Duration
	faults          map[string]faultTotals
	failed          []string
}

type faultTotals struct {
	caused, missed int
	gap            time.Duration
}

func (t *totals) add(h *history.History, v *judge.Verdict) {
	t.scenarios++
	t.length += h.Length
	t.acts += len(h.Acts)
	t.Calls += v.Calls
	t.Acknowledged += v.Acknowledged
	t.Unanswered += v.Unanswered
	t.Happened += v.Happened
	t.Events += v.Events
	t.LongestUntrue = max(t.LongestUntrue, v.LongestUntrue)
	t.Restores = append(t.Restores, v.Restores...)
	t.Outcomes = append(t.Outcomes, v.Outcomes...)
	t.Usages = append(t.Usages, v.Usages...)
	if len(v.Findings) > 0 {
		t.failed = append(t.failed, h.Name)
	}
	if t.faults == nil {
		t.faults = map[string]faultTotals{}
	}
	for _, f := range h.Faults {
		t.faults[f.Kind] = t.faults[f.Kind].plus(h, f)
	}
}

func (t faultTotals) plus(h *history.History, f history.Fault) faultTotals {
	if f.Missed != "" {
		t.missed++
		return t
	}
	t.caused++
	if during := (history.Span{From: f.From, To: f.To + aftermath}); !h.StoppedOnRequest(during) {
		t.gap = max(t.gap, h.LongestGap(during))
	}
	return t
}

// report prints the figures. It fails if a scenario has a finding, or if a kind of fault was never injected.
func (t *totals) report(out io.Writer) error {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "\nFAULT\tCAUSED\tMISSED\tLONGEST TIME WITHOUT A WRITE")
	for _, kind := range slices.Sorted(maps.Keys(t.faults)) {
		f := t.faults[kind]
		fmt.Fprintf(table, "%s\t%d\t%d\t%s\n", kind, f.caused, f.missed, seconds(f.gap))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	fmt.Fprintf(out, "\nScenarios: %d, in %.1f minutes, with %d steps of the operator.\n",
		t.scenarios, t.length.Minutes(), t.acts)
	fmt.Fprintf(out, "Calls: %d, with %d acknowledged writes. Watched events: %d.\n", t.Calls, t.Acknowledged, t.Events)
	fmt.Fprintf(out, "Writes without an answer: %d, and %d of them took place.\n", t.Unanswered, t.Happened)
	fmt.Fprintf(out, "A condition was untrue for at most %.1f s.\n", t.LongestUntrue.Seconds())
	for _, loss := range t.Restores {
		fmt.Fprintf(out, "A restore lost %d writes of the last %.1f s; %s are allowed.\n", loss.Writes, loss.Age.Seconds(),
			seconds(loss.Allowed))
	}
	for _, outcome := range t.Outcomes {
		fmt.Fprintln(out, outcome)
	}
	for _, usage := range t.Usages {
		fmt.Fprintln(out, usage)
	}
	if err := t.failure(); err != nil {
		return err
	}
	fmt.Fprintln(out, "Every promise was kept.")
	return nil
}

func (t *totals) failure() error {
	var failures []error
	if len(t.failed) > 0 {
		failures = append(failures, fmt.Errorf("see the findings of %s", strings.Join(t.failed, ", ")))
	}
	for _, kind := range slices.Sorted(maps.Keys(t.faults)) {
		if t.faults[kind].caused == 0 {
			failures = append(failures, fmt.Errorf("the fault %q was never injected", kind))
		}
	}
	return errors.Join(failures...)
}

// seconds is a dash for a time that was not measured.
func seconds(d time.Duration) string {
	if d == 0 {
		return "-"
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}
