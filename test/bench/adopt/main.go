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
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/quorate/quorate/test/framework"
)

// target is the longest acceptable pause with 100 MB.
const target = 10 * time.Second

type options struct {
	plugin                      string
	megabytes, members, repeats int
	enforce                     bool
}

func main() {
	var o options
	flag.StringVar(&o.plugin, "plugin", "bin/kubectl-quorate", "path of the kubectl plugin")
	flag.IntVar(&o.megabytes, "megabytes", 100, "data in the source")
	flag.IntVar(&o.members, "members", 3, "members of the source and of the new cluster")
	flag.IntVar(&o.repeats, "repeats", 3, "how many moves are measured")
	flag.BoolVar(&o.enforce, "enforce", false, "exit with an error if the median pause is longer than "+target.String())
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, o)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench-adopt:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options) error {
	if o.repeats < 1 || o.members < 1 || o.megabytes < 0 || flag.NArg() > 0 {
		return errors.New("-repeats and -members must be at least 1, -megabytes at least 0, and there are no arguments")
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
	if err == nil && o.enforce && pause > target {
		return fmt.Errorf("the median pause is %s, want at most %s", pause, target)
	}
	return err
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
	title := "Pause (target with 100 MB: " + target.String() + ")"
	pause := row(title, func(r result) time.Duration { return r.report.Pause() })
	return pause, table.Flush()
}
