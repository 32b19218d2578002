// Package gate decides whether a benchmark passed, by the same rules for all of them. Goals are only printed. With
// -enforce, a run fails if it exceeds a fixed limit, or is clearly worse than the recorded run. Part confirms a bad
// time by measuring it again.
package gate

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

// tolerance is how many times its recorded value a figure may be, before its noise is added.
const tolerance = 1.25

// Figure is a result that varies from run to run. Lower is better.
type Figure struct {
	// Name identifies the record. It has the unit, and every setting that the value depends on.
	Name  string
	Value float64
	// Baseline is the same measurement without Quorate, in the same run. It is zero if there is none.
	Baseline float64
	// Goal is the largest wanted ratio to the baseline or, without a baseline, value. It is zero if there is none.
	Goal float64
	// Noise is how much chance alone can add to the value.
	Noise float64
	// Ungated means that chance can hide a regression, so the figure has no record. LimitTime can still bound it.
	Ungated bool
}

// score is what the goal applies to.
func (f Figure) score() float64 {
	if f.Baseline > 0 {
		return f.Value / f.Baseline
	}
	return f.Value
}

// limit is the largest value that is no clear regression. A baseline that is slower than the recorded one raises it,
// because the machine is slower. A faster baseline does not lower it, because it may have been lucky.
func (f Figure) limit(r record) float64 {
	slowdown := 1.0
	if r.baseline > 0 {
		slowdown = max(1, f.Baseline/r.baseline)
	}
	return r.value*slowdown*tolerance + f.Noise
}

// Gate collects the results of one run.
type Gate struct {
	benchmark       string
	enforce, record bool
	path            string
	records         records

	findings
	// unconfirmed describes the problems that only one of a part's two runs had.
	unconfirmed []string
}

// findings are the results of a run or of a part.
type findings struct {
	figures []Figure
	counts  []limit
	times   []limit
}

// limit is a result with a fixed maximum.
type limit struct {
	name        string
	value, most float64
}

// problem is empty if the limit holds.
func (l limit) problem() string {
	if l.value > l.most {
		return fmt.Sprintf("%s: %.4g, limit %.4g", l.name, l.value, l.most)
	}
	return ""
}

// New returns the gate of a benchmark. Its name selects the records.
func New(benchmark string) *Gate { return &Gate{benchmark: benchmark} }

// Main runs a benchmark, prints the verdict as the last line, and exits with an error if it failed.
func Main(benchmark string, run func(ctx context.Context, g *Gate, args []string) error) {
	g := New(benchmark)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, g, os.Args[1:])
	stop()
	if !errors.Is(err, flag.ErrHelp) && !g.Finish(os.Stdout, err) {
		os.Exit(1)
	}
}

// Parse parses the benchmark's flags and the gate's, and reads the records, so that a mistake shows before the run.
func (g *Gate) Parse(fs *flag.FlagSet, args []string) (err error) {
	fs.BoolVar(&g.enforce, "enforce", false, "fail if a limit is exceeded, or on a clear regression from the records")
	fs.BoolVar(&g.record, "record", false, "replace the records of what this run measures, unless it fails")
	fs.StringVar(&g.path, "records", "test/bench/recorded.csv", "file with the recorded results")
	if err := fs.Parse(args); err != nil {
		return err
	}
	if fs.NArg() > 0 {
		return fmt.Errorf("unknown argument %q: %s takes only flags", fs.Arg(0), g.benchmark)
	}
	g.records, err = readRecords(g.path)
	return err
}

// Compare adds a figure, which is compared with its goal and its record.
func (g *Gate) Compare(f Figure) { g.figures = append(g.figures, f) }

// Limit adds a count or size that must never be larger than most, on any machine. No second run excuses it.
func (g *Gate) Limit(name string, value, most float64) {
	g.counts = append(g.counts, limit{name, value, most})
}

// LimitTime is Limit for a time, which one stall of the machine can exceed.
func (g *Gate) LimitTime(name string, value, most float64) {
	g.times = append(g.times, limit{name, value, most})
}

// Recording reports whether this run replaces records.
func (g *Gate) Recording() bool { return g.record }
