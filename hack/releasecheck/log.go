package main

import (
	"regexp"
	"slices"
	"strings"
)

// The first two are printed by hack/testcount.
var (
	countsLine = regexp.MustCompile(`^\d+ passed, (\d+) failed`)
	flakyLine  = regexp.MustCompile(`(?m)^FLAKY: (\S+)`)
	// What make and go run add says only that a command has failed.
	wrapperLine = regexp.MustCompile(`^(make(\[\d+\])?: |exit status \d+$)`)
)

// closingLine is the last count of tests that agrees with the result, or else the last message.
func closingLine(log string, r result) string {
	var counts, message string
	for line := range strings.Lines(log) {
		line = strings.Join(strings.Fields(line), " ")
		match := countsLine.FindStringSubmatch(line)
		switch {
		case match != nil && (match[1] == "0") == (r == passed):
			counts = line
		case match == nil && line != "" && !wrapperLine.MatchString(line):
			message = line
		}
	}
	if counts != "" {
		return counts
	}
	return message
}

// flakyTests are those that passed only on retry.
func flakyTests(log string) (tests []string) {
	for _, match := range flakyLine.FindAllStringSubmatch(log, -1) {
		tests = append(tests, match[1])
	}
	slices.Sort(tests)
	return slices.Compact(tests)
}

func lastLines(log string, n int) string {
	lines := strings.Split(strings.TrimRight(log, "\n"), "\n")
	return strings.Join(lines[max(0, len(lines)-n):], "\n")
}
