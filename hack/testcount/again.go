package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
)

// mostAgain is how many failures may be a coincidence. When there are more, none is run again.
const mostAgain = 10

// failure is a test that failed, with its subtests, or a package that failed otherwise.
type failure struct {
	module, pkg, test string
	// timedOut is set for a test whose failures are all timeouts.
	timedOut bool
	counts   counts
	// printed is all that what failed has printed.
	printed string
}

func (f failure) String() string {
	if f.test == "" {
		return f.pkg
	}
	return fmt.Sprintf("%s (%s)", f.test, f.pkg)
}

// runAgain retries each test that timed out, alone. It counts all failures, and returns the tests that passed on retry.
func runAgain(ctx context.Context, o options, failures []failure, out io.Writer) (total counts, flaky []failure) {
	for _, f := range failures {
		if !f.timedOut || len(failures) > mostAgain || ctx.Err() != nil {
			total = total.plus(f.counts)
			continue
		}
		_, _ = fmt.Fprintf(out, "\n--- timed out, retrying alone: %s\n", f)
		second := test(f.module, f.arguments(o.args), o.stream, out)
		if c := second.total(); c.verdict() == nil {
			total = total.plus(c)
			flaky = append(flaky, f)
		} else {
			total = total.plus(f.counts)
		}
	}
	return total, flaky
}

// arguments are those of the first go test, with this package instead of all.
func (f failure) arguments(first []string) []string {
	flags := slices.DeleteFunc(slices.Clone(first), func(arg string) bool { return strings.HasPrefix(arg, ".") })
	return append(flags, "-count=1", "-run=^"+f.test+"$", f.pkg)
}
