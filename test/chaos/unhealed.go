package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/quorate/quorate/test/chaos/scenario"
)

// unhealed runs the named faults that no one heals, or all of them.
func (r *runner) unhealed(ctx context.Context, names []string) error {
	var known []string
	var chosen []scenario.Plan
	for _, plan := range scenario.Unhealed() {
		known = append(known, plan.Name)
		if len(names) == 0 || slices.Contains(names, plan.Name) {
			chosen = append(chosen, plan)
		}
	}
	if len(chosen) < len(names) {
		return fmt.Errorf("unknown fault in %q: choose from %s", names, strings.Join(known, ", "))
	}
	return r.inRounds(ctx, scenario.Rounds(chosen))
}

// inRounds runs the plans of each round at the same time, and reports the totals of all rounds.
func (r *runner) inRounds(ctx context.Context, rounds [][]scenario.Plan) error {
	var mu sync.Mutex
	var sum totals
	var failures error
	for _, round := range rounds {
		var running sync.WaitGroup
		for _, plan := range round {
			running.Go(func() {
				own := &runner{env: r.env, dir: r.dir, out: labeled{plan.Name, r.out}}
				h, v, err := own.runScenario(ctx, plan)
				mu.Lock()
				defer mu.Unlock()
				if failures = errors.Join(failures, err); err == nil {
					sum.add(h, v)
				}
			})
		}
		running.Wait()
	}
	if failures != nil {
		return errors.Join(failures, sum.failure())
	}
	return sum.report(r.out)
}

// labeled puts the name of a plan before each line of its output.
type labeled struct {
	name string
	out  io.Writer
}

func (l labeled) Write(text []byte) (int, error) {
	var lines strings.Builder
	for line := range strings.Lines(strings.TrimLeft(string(text), "\n")) {
		fmt.Fprintf(&lines, "%-15s %s", l.name, line)
	}
	_, err := io.WriteString(l.out, lines.String())
	return len(text), err
}
