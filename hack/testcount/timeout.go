package main

import (
	"regexp"
	"strings"

	"github.com/quorate/quorate/test/verdict"
)

const raceReport = "WARNING: DATA RACE"

// message matches the first line of what t.Log, t.Error or t.Fatal prints. Further lines are indented more.
var message = regexp.MustCompile(`(?m)^ {4}\S+\.go:\d+: (.*)$`)

// onlyTimedOut reports whether the output of a failed test shows no failure of its own other than a timeout.
//
// Log messages and errors look the same. Those before a timeout were not errors, or verdict.TimedOut would not have set
// its mark. Any other message counts as an error unless it is marked as a diagnosis.
func onlyTimedOut(printed string, subtestFailed bool) bool {
	excused := subtestFailed
	for _, match := range message.FindAllStringSubmatch(printed, -1) {
		if !strings.HasPrefix(match[1], verdict.DiagnosisMark) {
			excused = strings.HasPrefix(match[1], verdict.TimeoutMark)
		}
	}
	return excused && !serious(printed)
}

// serious reports whether the output has a broken promise or a report of the race detector.
func serious(printed string) bool {
	return strings.Contains(printed, verdict.Mark) || strings.Contains(printed, raceReport)
}
