package main

import (
	"maps"
	"slices"
	"strings"
)

// packageRun is what is known of a package's tests until they end.
type packageRun struct {
	// tests are the top-level ones by their names.
	tests map[string]*topTest
	// output is what was printed by the tests that have not ended and, under an empty name, by the package beside them.
	output map[string]*strings.Builder
	// failedParents are the tests that have a failed subtest.
	failedParents map[string]bool
	// complete is set when the tests ran to their end, which a panic, a time limit and TestMain can prevent.
	complete bool
	// reminders are the beginnings of what failed tests printed, when that was streamed.
	reminders string
}

// topTest is a test with its subtests.
type topTest struct {
	counts counts
	ended  bool
	// failure is what it and its subtests printed, as far as they failed.
	failure string
	// final is set when it or a subtest failed in another way than by a timeout.
	final bool
	// subtestSeconds is the sum over its direct subtests.
	subtestSeconds float64
}

func newPackageRun() *packageRun {
	return &packageRun{
		tests: map[string]*topTest{}, output: map[string]*strings.Builder{}, failedParents: map[string]bool{},
	}
}

func (p *packageRun) keep(e event) {
	if e.Test == "" && (e.Output == "PASS\n" || e.Output == "FAIL\n") {
		p.complete = true
		return
	}
	if strings.HasPrefix(e.Output, "=== ") {
		return
	}
	if p.output[e.Test] == nil {
		p.output[e.Test] = &strings.Builder{}
	}
	p.output[e.Test].WriteString(e.Output)
}

// prepend adds a line before what a test has printed.
func (p *packageRun) prepend(test, line string) {
	all := &strings.Builder{}
	all.WriteString(line)
	if printed := p.output[test]; printed != nil {
		all.WriteString(printed.String())
	}
	p.output[test] = all
}

// testEnded counts a test or subtest and returns what it printed.
func (p *packageRun) testEnded(e event) string {
	var printed string
	if kept := p.output[e.Test]; kept != nil {
		printed = kept.String()
		delete(p.output, e.Test)
	}
	name, _, isSubtest := strings.Cut(e.Test, "/")
	if p.tests[name] == nil {
		p.tests[name] = &topTest{}
	}
	top := p.tests[name]
	top.ended = !isSubtest
	if strings.Count(e.Test, "/") == 1 {
		top.subtestSeconds += e.Elapsed
	}
	switch e.Action {
	case "pass":
		top.counts.Passed++
	case "fail":
		top.counts.Failed++
		top.failure += printed
		top.final = top.final || !onlyTimedOut(printed, p.failedParents[e.Test])
		for i, letter := range e.Test {
			if letter == '/' {
				p.failedParents[e.Test[:i]] = true
			}
		}
	case "skip":
		top.counts.Skipped++
	}
	return printed
}

// leftovers are what was printed outside the tests that ended.
func (p *packageRun) leftovers() string {
	var all strings.Builder
	for _, test := range slices.Sorted(maps.Keys(p.output)) {
		all.WriteString(p.output[test].String())
	}
	return all.String()
}

// ended separates the tests that passed or were skipped from the failures.
func (p *packageRun) ended(e event) (passed counts, failures []failure) {
	rest := failure{pkg: e.Package, printed: p.leftovers()}
	for _, name := range slices.Sorted(maps.Keys(p.tests)) {
		switch top := p.tests[name]; {
		case top.ended && top.counts.Failed == 0:
			passed = passed.plus(top.counts)
		case p.complete:
			failures = append(failures,
				failure{pkg: e.Package, test: name, timedOut: !top.final, counts: top.counts, printed: top.failure})
		default:
			rest.counts = rest.counts.plus(top.counts)
			rest.printed = top.failure + rest.printed
		}
	}
	if e.Action != "fail" || len(failures) > 0 && !serious(rest.printed) {
		return passed, failures
	}
	rest.counts.Failed = max(1, rest.counts.Failed)
	return passed, append(failures, rest)
}
