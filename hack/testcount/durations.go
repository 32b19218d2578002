package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
)

// slowestShown is how many tests the closing lines list. The file of -out has all of them.
const slowestShown = 20

// duration is the time that a top-level test took, without the time that it waited for its turn.
type duration struct {
	Package string  `json:"package"`
	Test    string  `json:"test"`
	Seconds float64 `json:"seconds"`
}

func slowestFirst(durations []duration) []duration {
	return slices.SortedStableFunc(slices.Values(durations), func(a, b duration) int {
		return cmp.Compare(b.Seconds, a.Seconds)
	})
}

// printSlowest lists the slowest tests that took a second or more.
func printSlowest(out io.Writer, durations []duration) {
	for i, d := range slowestFirst(durations) {
		if i == slowestShown || d.Seconds < 1 {
			return
		}
		if i == 0 {
			_, _ = fmt.Fprintln(out, "\nSlowest tests:")
		}
		_, _ = fmt.Fprintf(out, "%7.1fs  %s (%s)\n", d.Seconds, d.Test, d.Package)
	}
}
