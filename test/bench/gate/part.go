package gate

import (
	"context"
	"fmt"
	"log"
	"slices"
	"strings"
	"time"
)

// Part runs measure, which adds its results to the gate. With -enforce, a part whose only problems are times and
// figures runs again, and each of those fails only if it is bad both times. Errors and counts are final in either run.
// The caller should continue with the next part after an error.
func (g *Gate) Part(ctx context.Context, name string, measure func() error) error {
	found, err := g.collect(ctx, name, measure)
	doubts := slices.Concat(problemsOf(found.times, limit.problem), problemsOf(found.figures, g.regression))
	if g.enforce && err == nil && len(doubts) > 0 && len(problemsOf(found.counts, limit.problem)) == 0 {
		log.Printf("repeating the part %s, to confirm: %s", name, strings.Join(doubts, "; "))
		var second findings
		second, err = g.collect(ctx, name, measure)
		found.counts = append(found.counts, second.counts...)
		g.unconfirmed = slices.Concat(g.unconfirmed,
			keepConfirmed(found.times, second.times, func(l limit) string { return l.name }, limit.problem),
			keepConfirmed(found.figures, second.figures, func(f Figure) string { return f.Name }, g.regression))
	}
	g.figures = append(g.figures, found.figures...)
	g.counts = append(g.counts, found.counts...)
	g.times = append(g.times, found.times...)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// collect returns what measure adds to the gate, and leaves the gate as it was.
func (g *Gate) collect(ctx context.Context, name string, measure func() error) (found findings, err error) {
	if err := ctx.Err(); err != nil {
		return found, err
	}
	before, start := g.findings, time.Now()
	g.findings = findings{}
	err = measure()
	found, g.findings = g.findings, before
	log.Printf("the part %s took %s", name, time.Since(start).Round(time.Second))
	return found, err
}

// keepConfirmed replaces each bad result in first that is good in second. It returns the problems of only one run.
func keepConfirmed[T any](first, second []T, name, problem func(T) string) (unconfirmed []string) {
	for i, result := range first {
		j := slices.IndexFunc(second, func(other T) bool { return name(other) == name(result) })
		if j < 0 {
			continue
		}
		switch before, after := problem(result), problem(second[j]); {
		case before != "" && after == "":
			first[i], unconfirmed = second[j], append(unconfirmed, before)
		case before == "" && after != "":
			unconfirmed = append(unconfirmed, after)
		}
	}
	return unconfirmed
}
