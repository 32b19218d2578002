package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/test/bench/gate"
)

const (
	// peakLimit is half of the operator's memory limit, in MiB.
	peakLimit = 512
	// idleLimit allows for the renewal of watches, in requests a second.
	idleLimit = 1
	// podGoal is how soon a bystander's missing Pod should be created, in seconds.
	podGoal = 2
)

type dayResult []partResult

type partResult struct {
	part
	used
	took      time.Duration
	recreated []time.Duration
	lists     float64
	peak      int64
}

func (r partResult) row(clusters int) string {
	return fmt.Sprintf("| %s | %s | %s | %.1f | %.0f | %.2f | %d MiB |", r.name, seconds(r.took), spread(r.recreated),
		r.requests/float64(clusters), r.lists, r.cores(), r.peak>>20)
}

// printDays prints the newest result.
func printDays(w io.Writer, results []result) {
	r := results[len(results)-1]
	var text strings.Builder
	fmt.Fprintf(&text, "| %d clusters | until every status is right | a bystander's Pod (median, worst) "+
		"| requests for each cluster | lists of all Nodes or PVs | cores | peak memory |\n", r.clusters)
	text.WriteString("| --- | ---: | ---: | ---: | ---: | ---: | ---: |\n")
	for _, p := range r.day {
		text.WriteString(p.row(r.clusters) + "\n")
	}
	_, _ = io.WriteString(w, text.String()) // a terminal or a file
}

// judgeDays judges the last fleet, and compares its requests with those of the first.
func (b *bench) judgeDays(results []result) {
	first, last := results[0], results[len(results)-1]
	var each, eachOfFirst float64
	for i, p := range last.day {
		name := fmt.Sprintf("%d clusters, %s: ", last.clusters, p.name)
		b.gate.Limit(name+"peak memory, MiB", float64(p.peak>>20), peakLimit)
		if i > 0 { // the operator fills its cache during the first part
			b.gate.Limit(name+"lists of all Nodes or PersistentVolumes", p.lists, 0)
		}
		if p.limit > 0 {
			b.gate.LimitTime(name+"a status is wrong, s", p.took.Seconds(), p.limit.Seconds())
		}
		if len(p.recreated) > 0 {
			b.gate.Compare(gate.Figure{
				Name: name + "a bystander's Pod, s", Value: slices.Max(p.recreated).Seconds(), Goal: podGoal, Ungated: true,
			})
		}
		if p.name == "idle" {
			b.gate.Limit(name+"requests a second", p.requests/p.time.Seconds(), idleLimit)
			b.gate.Limit(name+"writes", p.writes, 0)
		}
		each += p.requests / float64(last.clusters)
		eachOfFirst += first.day[i].requests / float64(first.clusters)
	}
	if len(results) > 1 {
		b.gate.Compare(gate.Figure{
			Name:  fmt.Sprintf("requests for each of %d clusters, against %d", last.clusters, first.clusters),
			Value: each, Baseline: eachOfFirst, Goal: 1, Ungated: true,
		})
	}
}
