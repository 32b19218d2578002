package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"syscall"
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
		if c := f.retry(ctx, o, out); c.verdict() == nil {
			total = total.plus(c)
			flaky = append(flaky, f)
		} else {
			total = total.plus(f.counts)
		}
	}
	return total, flaky
}

func (f failure) retry(ctx context.Context, o options, out io.Writer) counts {
	unlock, err := lock(o.lock, syscall.LOCK_EX)
	if err == nil {
		defer unlock()
		err = ctx.Err()
	}
	if err != nil {
		_, _ = fmt.Fprintln(out, "cannot retry:", err)
		return f.counts
	}
	return test(f.module, f.arguments(o.args), o.stream, out).total()
}

// lock waits for a shared or exclusive lock on a file. Without a path, it does nothing.
func lock(path string, how int) (unlock func(), err error) {
	if path == "" {
		return func() {}, nil
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open the lock: %w", err)
	}
	if err := syscall.Flock(int(file.Fd()), how); err != nil {
		return nil, errors.Join(fmt.Errorf("lock %s: %w", path, err), file.Close())
	}
	return func() { _ = file.Close() }, nil
}

// arguments are those of the first go test, with this package instead of all.
func (f failure) arguments(first []string) []string {
	flags := slices.DeleteFunc(slices.Clone(first), func(arg string) bool { return strings.HasPrefix(arg, ".") })
	return append(flags, "-count=1", "-run=^"+f.test+"$", f.pkg)
}
