package main

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"
)

// failureLines is how much of a failed part's log is printed.
const failureLines = 60

func (r run) duration() time.Duration { return time.Duration(r.Seconds) * time.Second }

func (r run) describe() string {
	if r.Seed == nil {
		return fmt.Sprintf("on %s, log %s", r.Revision, r.Log)
	}
	return fmt.Sprintf("on %s, seed %d, log %s", r.Revision, *r.Seed, r.Log)
}

func printEnd(out io.Writer, name string, r run, log string) {
	if r.Result == failed {
		fmt.Fprintln(out, lastLines(log, failureLines))
	}
	fmt.Fprintf(out, "=== %s: %s after %s\n", name, r.Result, r.duration())
}

func printTable(out io.Writer, parts []*part, current revision) {
	fmt.Fprintf(out, "\nRelease check of %s\n\n", current)
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "PART\tRESULT\tCOMMIT\tTIME\tLOG\tCLOSING LINE")
	var notes []string
	for _, p := range parts {
		fmt.Fprintln(table, p.row(current))
		notes = append(notes, p.notes()...)
	}
	_ = table.Flush()
	if len(notes) > 0 {
		fmt.Fprintf(out, "\n%s\n", strings.Join(notes, "\n"))
	}
	fmt.Fprintln(out)
}

func (p *part) row(current revision) string {
	last := p.last()
	if last.Result == notRun {
		return fmt.Sprintf("%s\t%s\t-\t-\t-\t-", p.name, notRun)
	}
	commit := last.Revision.String()
	if last.Revision.Commit != current.Commit {
		commit += " (other)"
	}
	return fmt.Sprintf("%s\t%s\t%s\t%s\t%s\t%.80s", p.name, p.result(), commit, last.duration(), last.Log, last.Closing)
}

// notes are what a row has no room for. They include every earlier run that did not pass.
func (p *part) notes() (notes []string) {
	last := p.last()
	if last.Seed != nil {
		notes = append(notes, fmt.Sprintf("%s: seed %d", p.name, *last.Seed))
	}
	if len(last.Flaky) > 0 {
		notes = append(notes, fmt.Sprintf("%s: passed only on retry: %s", p.name, strings.Join(last.Flaky, ", ")))
	}
	for _, r := range p.runs {
		if r.Number != last.Number && r.Result != passed {
			notes = append(notes, fmt.Sprintf("%s: earlier run %s %s", p.name, r.Result, r.describe()))
		}
	}
	return notes
}

func requirePasses(parts []*part) error {
	missing := partsWith(parts, func(p *part) bool { return p.result() != passed })
	if len(missing) > 0 {
		return fmt.Errorf("not passed: %s", strings.Join(names(missing), " "))
	}
	return nil
}

// judgeNamed is the verdict on parts that ran by name.
func judgeNamed(out io.Writer, parts []*part) error {
	if err := requirePasses(parts); err != nil {
		return err
	}
	fmt.Fprintf(out, "The named parts passed: %s. For the verdict on all parts, run make release-check-table.\n",
		strings.Join(names(parts), " "))
	return nil
}

// judgeRelease succeeds only if all parts passed on the current commit.
func judgeRelease(out io.Writer, parts []*part, current revision) error {
	if err := requirePasses(parts); err != nil {
		return err
	}
	if current.Dirty {
		return errors.New("every part has a pass, but the work tree is dirty. Commit or remove what git status lists")
	}
	elsewhere := partsWith(parts, func(p *part) bool { return !p.hasPassedOn(current) })
	if len(elsewhere) > 0 {
		return fmt.Errorf("every part has a pass, but these not on %s: %s. To repeat them: make release-check PARTS=%s",
			current, strings.Join(names(elsewhere), " "), outdated)
	}
	fmt.Fprintf(out, "All %d parts passed on %s.\n", len(parts), current)
	return nil
}
