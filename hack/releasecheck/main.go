// Command releasecheck runs the parts of the release check one at a time, records each run, and prints one table.
// docs/develop/release.md explains it. Run it with make release-check, which clears the variables that narrow a test.
//
//	releasecheck [flags]           run the parts that have no pass yet
//	releasecheck [flags] outdated  run the parts that have no pass on this commit
//	releasecheck [flags] PART...   run these parts
//	releasecheck -table            run nothing
//
// It succeeds only if all parts passed on this commit, in a clean work tree. If parts are named, only those must pass.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"
)

func main() {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // nohup
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	err := check(ctx, os.Args[1:], os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "release-check:", err)
		os.Exit(1)
	}
}

// outdated selects the parts that have no pass on this commit.
const outdated = "outdated"

// options are the command line.
type options struct {
	partsFile, dir string
	seed           uint64
	grace          time.Duration
	tableOnly      bool
	outdated       bool
	names          []string
}

func parse(args []string) (options, error) {
	var o options
	flags := flag.NewFlagSet("releasecheck", flag.ContinueOnError)
	flags.StringVar(&o.partsFile, "parts", "hack/releasecheck/parts.txt", "file that lists the parts")
	flags.StringVar(&o.dir, "dir", "bin/release-check", "directory for the records and logs")
	flags.Uint64Var(&o.seed, "seed", 1+rand.Uint64N(1e6), "new seed, for a part whose last seed has passed")
	flags.DurationVar(&o.grace, "grace", 30*time.Second, "how long an interrupted part may clean up before it is killed")
	flags.BoolVar(&o.tableOnly, "table", false, "only print the table")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	o.names = strings.Fields(strings.ReplaceAll(strings.Join(flags.Args(), " "), ",", " "))
	if slices.Equal(o.names, []string{outdated}) {
		o.outdated, o.names = true, nil
	}
	if o.tableOnly && flags.NArg() > 0 {
		return o, errors.New("-table shows all parts, and takes no names")
	}
	return o, nil
}

func check(ctx context.Context, args []string, out io.Writer) error {
	o, err := parse(args)
	if err != nil {
		return err
	}
	parts, err := loadParts(o.partsFile, o.dir)
	if err != nil {
		return err
	}
	named, err := partsNamed(parts, o.names)
	if err != nil {
		return err
	}
	if !o.tableOnly {
		if err := runSelected(ctx, o, parts, named, out); err != nil {
			return err
		}
	}
	current, err := currentRevision()
	if err != nil {
		return err
	}
	printTable(out, parts, current)
	if ctx.Err() != nil {
		return errors.New("interrupted. Run the same command to continue")
	}
	if len(named) > 0 {
		return judgeNamed(out, named)
	}
	return judgeRelease(out, parts, current)
}

// runSelected runs the named parts, or else those that are due. A failed part does not stop the others.
func runSelected(ctx context.Context, o options, parts, named []*part, out io.Writer) error {
	current, err := currentRevision()
	if err != nil {
		return err
	}
	selected := named
	if len(named) == 0 {
		selected = partsWith(parts, func(p *part) bool { return p.isDue(current, o.outdated) })
	}
	unlock, err := lock(o.dir)
	if err != nil {
		return err
	}
	defer unlock()
	for i, p := range selected {
		if ctx.Err() != nil {
			break
		}
		fmt.Fprintf(out, "=== %s (%d of %d): %s\n", p.name, i+1, len(selected), p.command)
		if err := runPart(ctx, o, p, out); err != nil {
			return fmt.Errorf("part %s: %w", p.name, err)
		}
	}
	return nil
}
