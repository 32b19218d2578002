package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/test/bench/gate"
)

// result of one number of clusters.
type result struct {
	clusters int
	quorate  time.Duration
	// created is what was taken until all clusters were as specified, resting what was taken in a time at rest, and
	// disturbed while a tenth did not answer.
	created, resting, disturbed used
	memory                      int64
	noticed, noticedBeside      []time.Duration
	// day is the only result of a bad day.
	day dayResult
}

// used is what the operator took and did between two readings.
type used struct {
	time, cpu                    time.Duration
	reconciles, requests, writes float64
}

func between(a, b reading) used {
	return used{
		time: b.at.Sub(a.at), cpu: b.cpu - a.cpu, reconciles: b.reconciles - a.reconciles,
		requests: b.requests - a.requests, writes: b.writes - a.writes,
	}
}

func (u used) cores() float64 { return u.cpu.Seconds() / u.time.Seconds() }

// judge gives the results to the gate. Only the last, by default the largest, is compared with its records.
func (b *bench) judge(results []result) {
	for _, r := range results {
		b.gate.Limit(fmt.Sprintf("%d clusters: writes to Kubernetes at rest", r.clusters), r.resting.writes, 0)
	}
	b.gate.Limit("transfers of leadership in healthy clusters", float64(transfers.Load()), 0)
	r := results[len(results)-1]
	name := fmt.Sprintf("%d clusters: ", r.clusters)
	if b.tls {
		name = fmt.Sprintf("%d clusters with TLS: ", r.clusters)
	}
	// Memory depends on when garbage was last collected, and the other figures on the CPU, with no baseline to tell.
	b.gate.Compare(gate.Figure{Name: name + "memory at rest, MiB", Value: float64(r.memory >> 20), Goal: 256, Noise: 64})
	b.gate.Compare(gate.Figure{Name: name + "CPU at rest, cores", Value: r.resting.cores(), Goal: 0.1, Noise: 0.07})
	if len(r.noticedBeside) > 0 {
		b.gate.Compare(gate.Figure{
			Name: name + "exit noticed while a tenth is unresponsive, s", Value: median(r.noticedBeside).Seconds(), Noise: 1,
		})
	}
}

// printTable has a column for each number of clusters.
func printTable(w io.Writer, results []result) {
	row := func(what, wanted string, figure func(r result) string) {
		cells := []string{what}
		for _, r := range results {
			cells = append(cells, figure(r))
		}
		_, _ = fmt.Fprintf(w, "| %s | %s |\n", strings.Join(cells, " | "), wanted) // a terminal or a file
	}
	row("clusters of three", "wanted at 1000", func(r result) string { return fmt.Sprint(r.clusters) })
	row("---", "---", func(result) string { return "---:" })
	row("until all are quorate", "", func(r result) string { return seconds(r.quorate) })
	each := func(what string, of func(used) float64) {
		row(what, "", func(r result) string { return fmt.Sprintf("%.1f", of(r.created)/float64(r.clusters)) })
	}
	each("to create one: processor time in ms", func(u used) float64 { return float64(u.cpu.Milliseconds()) })
	each("reconciles", func(u used) float64 { return u.reconciles })
	each("API requests", func(u used) float64 { return u.requests })
	each("of them writes", func(u used) float64 { return u.writes })
	row("at rest: memory", "256 MiB", func(r result) string { return fmt.Sprintf("%d MiB", r.memory>>20) })
	row("cores", "0.1", func(r result) string { return fmt.Sprintf("%.3f", r.resting.cores()) })
	row("writes", "0", func(r result) string {
		return fmt.Sprintf("%.0f in %s", r.resting.writes, seconds(r.resting.time))
	})
	row("reads", "", func(r result) string { return fmt.Sprintf("%.0f", r.resting.requests-r.resting.writes) })
	row("reconciles", "", func(r result) string { return fmt.Sprintf("%.0f", r.resting.reconciles) })
	row("a killed member is noticed after (median, worst)", "", func(r result) string { return spread(r.noticed) })
	row("the same while a tenth does not answer", "", func(r result) string { return spread(r.noticedBeside) })
	row("cores meanwhile", "", func(r result) string { return fmt.Sprintf("%.3f", r.disturbed.cores()) })
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// spread is the median and the worst of the durations.
func spread(d []time.Duration) string {
	if len(d) == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f s, %.2f s", median(d).Seconds(), slices.Max(d).Seconds())
}

func median(d []time.Duration) time.Duration { return slices.Sorted(slices.Values(d))[len(d)/2] }
