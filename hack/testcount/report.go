package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/quorate/quorate/test/pressure"
)

// event is a line of `go test -json`, see cmd/test2json.
type event struct {
	Action      string
	Package     string
	Test        string
	Elapsed     float64
	Output      string
	FailedBuild string
}

// reminder is how much of a failure is repeated at the end, in characters: what failed comes first, and then long
// listings of what explains it. Logs of CI are cut, and a whole listing would push the failure itself out.
const reminder = 2000

// report follows the events of one go test.
type report struct {
	out    io.Writer
	stream bool
	// pressure describes the load of the machine.
	pressure func() string
	// running are the packages that have not ended.
	running map[string]*packageRun
	// passed counts the tests outside failures.
	passed    counts
	failures  []failure
	durations []duration
}

func newReport(out io.Writer, stream bool) *report {
	return &report{out: out, stream: stream, pressure: pressure.Now, running: map[string]*packageRun{}}
}

// total counts all tests.
func (r *report) total() counts {
	total := r.passed
	for _, f := range r.failures {
		total = total.plus(f.counts)
	}
	return total
}

// read follows the events to their end.
func (r *report) read(events io.Reader) error {
	lines := bufio.NewReader(events)
	for {
		line, err := lines.ReadBytes('\n')
		if len(line) > 0 {
			r.line(line)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read the output of go test: %w", err)
		}
	}
}

func (r *report) line(line []byte) {
	var e event
	if err := json.Unmarshal(line, &e); err != nil {
		r.print("%s", line)
		return
	}
	if e.Action == "build-output" {
		r.print("%s", e.Output)
		return
	}
	p := r.running[e.Package]
	if p == nil {
		p = newPackageRun()
		r.running[e.Package] = p
	}
	switch e.Action {
	case "output":
		if r.stream {
			r.print("%s", e.Output)
		}
		p.keep(e)
	case "pass", "fail", "skip":
		if e.Test == "" {
			r.packageEnded(p, e)
		} else {
			r.testEnded(p, e)
		}
	}
}

// testEnded shows what a failed test printed, and why one was skipped.
func (r *report) testEnded(p *packageRun, e event) {
	if e.Action == "fail" && !p.failedParents[e.Test] {
		r.recordPressure(p, e)
	}
	printed := p.testEnded(e)
	if top := p.tests[e.Test]; top != nil && e.Action != "skip" {
		// The time of a test does not include its parallel subtests.
		r.durations = append(r.durations, duration{e.Package, e.Test, max(e.Elapsed, top.subtestSeconds)})
	}
	switch {
	case e.Action == "pass" && !strings.Contains(printed, raceReport): // go test can attribute one to any parallel test
	case !r.stream:
		r.print("%s", printed)
	case e.Action == "fail":
		p.reminders += fmt.Sprintf("--- %s failed:\n%.*s\n", e.Test, reminder, printed)
	}
}

// recordPressure puts the state of the machine before a test's output, where the reminders do not cut it off.
func (r *report) recordPressure(p *packageRun, e event) {
	p.prepend(e.Test, fmt.Sprintf("--- when %s failed: %s\n", e.Test, r.pressure()))
}

func (r *report) packageEnded(p *packageRun, e event) {
	delete(r.running, e.Package)
	passed, failures := p.ended(e)
	total := passed
	for _, f := range failures {
		total = total.plus(f.counts)
		if f.test == "" && !r.stream {
			r.print("%s", p.leftovers())
		}
	}
	r.print("%s", p.reminders)
	if total != (counts{}) {
		verdict := map[bool]string{true: "ok  ", false: "FAIL"}[total.Failed == 0]
		r.print("%s\t%s\t%.1fs\t%s\n", verdict, e.Package, e.Elapsed, total)
	}
	r.passed = r.passed.plus(passed)
	r.failures = append(r.failures, failures...)
}

func (r *report) print(format string, args ...any) { _, _ = fmt.Fprintf(r.out, format, args...) }
