// Command adopt measures how long writes pause while Quorate takes over a running etcd, and where the time goes.
//
//	make bench-adopt
//	make bench-adopt ARGS="-megabytes 1000 -members 1 -repeats 1"
//
// It needs the local Kubernetes. Nothing else should run on the machine at the same time.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/framework"
)

const (
	// goalSeconds is the longest wanted pause with goalMegabytes of data.
	goalSeconds, goalMegabytes = 10, 100
	// noiseSeconds is the time between gRPC's attempts to reconnect, at 9.3 and 15.8 s. A client that just misses one
	// waits for the next.
	noiseSeconds = 6.5
)

type options struct {
	plugin                      string
	megabytes, members, repeats int
}

func main() { gate.Main("bench-adopt", run) }

func parse(g *gate.Gate, args []string) (options, error) {
	var o options
	fs := flag.NewFlagSet("bench-adopt", flag.ContinueOnError)
	fs.StringVar(&o.plugin, "plugin", "bin/kubectl-quorate", "path of the kubectl plugin")
	fs.IntVar(&o.megabytes, "megabytes", goalMegabytes, "data in the source")
	fs.IntVar(&o.members, "members", 3, "members of the source and of the new cluster")
	fs.IntVar(&o.repeats, "repeats", 3, "how many moves are measured")
	if err := g.Parse(fs, args); err != nil {
		return o, err
	}
	if o.repeats < 1 || o.members < 1 || o.megabytes < 0 {
		return o, errors.New("-repeats and -members must be at least 1, and -megabytes at least 0")
	}
	return o, nil
}

func run(ctx context.Context, g *gate.Gate, args []string) error {
	o, err := parse(g, args)
	if err != nil {
		return err
	}
	kube, err := framework.NewKube()
	if err != nil {
		return err
	}
	env, err := kube.Connect(ctx)
	if err != nil {
		return err
	}
	if err := env.RequireOperator(ctx); err != nil {
		return err
	}
	var moves []result
	for i := range o.repeats {
		r, err := measure(ctx, env, o)
		if err != nil {
			return err
		}
		load, _ := os.ReadFile("/proc/loadavg") // only for the reader
		average, _, _ := strings.Cut(string(load), " ")
		fmt.Printf("Move %d: %d MB, load average %s, expected pause %s; %s\n",
			i+1, r.size/1e6, average, r.expected, r.report)
		moves = append(moves, r)
	}
	pause, err := printTable(moves)
	g.Compare(o.figure(pause))
	return err
}

func (o options) figure(pause time.Duration) gate.Figure {
	f := gate.Figure{
		Name:  fmt.Sprintf("pause with %d MB and %d members, s", o.megabytes, o.members),
		Value: pause.Seconds(), Noise: noiseSeconds,
	}
	if o.megabytes <= goalMegabytes {
		f.Goal = goalSeconds
	}
	return f
}

// printTable prints each part of the pause, and returns the median of the whole.
func printTable(moves []result) (time.Duration, error) {
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\nSeconds\tMedian\tEach move")
	row := func(name string, of func(result) time.Duration) time.Duration {
		var times []time.Duration
		each := ""
		for _, m := range moves {
			times, each = append(times, of(m)), each+fmt.Sprintf("%.2f  ", of(m).Seconds())
		}
		slices.Sort(times)
		median := (times[(len(times)-1)/2] + times[len(times)/2]) / 2
		fmt.Fprintf(table, "%s\t%.2f\t%s\n", name, median.Seconds(), each)
		return median
	}
	for i, name := range partNames() {
		row(name, func(r result) time.Duration { return r.parts[i] })
	}
	pause := row("Pause", func(r result) time.Duration { return r.report.Pause() })
	return pause, table.Flush()
}
