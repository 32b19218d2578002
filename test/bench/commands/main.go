// Command commands times the plugin's commands against kubectl and etcdctl, at a distance from the API server.
//
//	make bench WHAT=commands ARGS="-only keys -keys 30000 -before /tmp/kubectl-quorate"
//
// Nothing else should run on the machine at the same time.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"math"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
	"uuid"

	"github.com/quorate/quorate/test/bench/gate"
)

// A command is repeated up to mostRuns times, unless its runs have already taken repeatFor.
const mostRuns, repeatFor = 3, 3 * time.Second

type options struct {
	plugin, before, kubectl, etcd string
	delay                         time.Duration
	inputs                        []input
}

// input is the data of a cluster. Its title has every setting that the times depend on.
type input struct {
	name, title                string
	keys, prefixes, valueBytes int
}

func main() { gate.Main("bench-commands", run) }

func parse(g *gate.Gate, args []string) (o options, err error) {
	fs := flag.NewFlagSet("bench-commands", flag.ContinueOnError)
	fs.StringVar(&o.plugin, "plugin", "bin/kubectl-quorate", "path of the kubectl plugin")
	fs.StringVar(&o.before, "before", "", "path of another build of the plugin, to measure in the same run")
	fs.StringVar(&o.kubectl, "kubectl", "", "path of kubectl")
	fs.StringVar(&o.etcd, "etcd", "", "directory with etcdctl and etcdutl")
	fs.DurationVar(&o.delay, "delay", 50*time.Millisecond, "round-trip time to the API server")
	only := fs.String("only", "small,large,keys", "inputs to measure")
	megabytes := fs.Int("megabytes", 300, "size of the input large")
	keys := fs.Int("keys", 300_000, "number of keys in the input keys")
	prefixes := fs.Int("prefixes", 400, "number of prefixes in the input keys")
	if err := g.Parse(fs, args); err != nil {
		return o, err
	}
	if min(*megabytes, *keys, *prefixes) < 1 || o.kubectl == "" || o.etcd == "" {
		return o, errors.New("-megabytes, -keys and -prefixes must be at least 1, and -kubectl and -etcd must be set")
	}
	all := []input{
		{"small", "30 keys", 30, 3, 100},
		{"large", fmt.Sprintf("%d MB", *megabytes), *megabytes * 10, 4, 100_000},
		{"keys", fmt.Sprintf("%d keys in %d prefixes", *keys, *prefixes), *keys, *prefixes, 50},
	}
	for name := range strings.SplitSeq(*only, ",") {
		i := slices.IndexFunc(all, func(in input) bool { return in.name == name })
		if i < 0 {
			return o, fmt.Errorf("-only takes small, large and keys, not %q", name)
		}
		o.inputs = append(o.inputs, all[i])
	}
	return o, nil
}

func run(ctx context.Context, g *gate.Gate, args []string) error {
	o, err := parse(g, args)
	if err != nil {
		return err
	}
	table, before := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0), ""
	if o.before != "" {
		before = "before\tratio\t"
	}
	fmt.Fprintf(table, "\nseconds, %s away\tinput\t%snow\tratio\talternative\t\n", o.delay, before)
	for _, in := range o.inputs {
		err = errors.Join(err, g.Part(ctx, in.name, func() error { return measureInput(ctx, g, o, in, table) }))
	}
	return errors.Join(err, table.Flush())
}

// measureInput continues with the next command after one has failed.
func measureInput(ctx context.Context, g *gate.Gate, o options, in input, table io.Writer) (err error) {
	w := &world{options: o, input: in, namespace: "bench-commands-" + uuid.New().String()[:8]}
	if w.dir, err = os.MkdirTemp("", w.namespace); err != nil {
		return err
	}
	if err := errors.Join(w.linkPrograms(), w.connect(ctx)); err != nil {
		return errors.Join(err, os.RemoveAll(w.dir))
	}
	defer func() { err = errors.Join(err, w.remove(ctx)) }()
	if err := w.createCluster(ctx); err != nil {
		return err
	}
	for _, c := range commands() {
		if slices.Contains(c.inputs, in.name) && ctx.Err() == nil {
			log.Printf("Timing %s with %s", c.name, in.title)
			err = errors.Join(err, w.compare(ctx, g, c, table))
		}
	}
	return errors.Join(err, ctx.Err())
}

// compare prints the row of a command.
func (w *world) compare(ctx context.Context, g *gate.Gate, c command, table io.Writer) error {
	other, errOther := w.fastest(ctx, c, "other", c.other)
	fmt.Fprintf(table, "%s\t%s\t", c.name, w.title)
	var errBefore error
	if w.before != "" {
		_, errBefore = w.printBuild(ctx, c, "before", other, table)
	}
	now, errNow := w.printBuild(ctx, c, "now", other, table)
	fmt.Fprintf(table, "%s\t%s\n", number(other), c.alternative)
	if errNow == nil && errOther == nil {
		name := fmt.Sprintf("%s with %s, %s away, s", c.name, w.title, w.delay)
		g.Compare(gate.Figure{Name: name, Value: now, Baseline: other, Noise: c.noise})
	}
	return errors.Join(errNow, errOther, errBefore)
}

func (w *world) printBuild(ctx context.Context, c command, side string, other float64, to io.Writer) (float64, error) {
	seconds, err := w.fastest(ctx, c, side, c.plugin)
	fmt.Fprintf(to, "%s\t%s\t", number(seconds), number(seconds/other))
	return seconds, err
}

// fastest returns the seconds of the fastest run, or NaN if any run has failed.
func (w *world) fastest(ctx context.Context, c command, side string, s script) (float64, error) {
	var times []time.Duration
	for spent := time.Duration(0); len(times) < cmp.Or(c.runs, mostRuns) && spent < repeatFor; {
		took, err := w.timeOnce(ctx, side, c.prepare, s)
		if err != nil {
			return math.NaN(), fmt.Errorf("%s (%s): %w", c.name, side, err)
		}
		times, spent = append(times, took), spent+took
	}
	return slices.Min(times).Seconds(), nil
}

func number(v float64) string { return strings.Replace(fmt.Sprintf("%.2f", v), "NaN", "failed", 1) }
