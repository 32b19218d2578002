package main

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/test/bench/gate"
)

const (
	loadRate    = 350
	loadSeconds = 15
)

// load is what the watched member does more for an archive, and how much later it answers.
func load(ctx context.Context, b *bench) ([]line, error) {
	w, err := b.world(ctx)
	if err != nil {
		return nil, err
	}
	defer w.close()
	var cpu [2]time.Duration
	var latencies [2][]time.Duration
	for range b.rounds {
		for side := range 2 {
			archiver, err := (*process)(nil), error(nil)
			if side == 1 {
				if archiver, err = w.archiver(ctx); err != nil {
					return nil, err
				}
			}
			spent, took, err := w.busy(ctx)
			if err != nil {
				return nil, err
			}
			cpu[side] += spent
			latencies[side] = append(latencies[side], took...)
			if archiver != nil {
				if err := archiver.end(); err != nil {
					return nil, err
				}
			}
		}
	}
	p99 := func(side int) float64 { return percentile(latencies[side], 99).Seconds() * 1000 }
	// A few slow disk syncs on one side move a percentile this high.
	b.gate.Compare(gate.Figure{Name: "p99 write latency, ms", Value: p99(1), Baseline: p99(0), Ungated: true})
	perWrite := func(side int) float64 { return cpu[side].Seconds() * 1000 / float64(len(latencies[side])) }
	round := func(side int) string { return percentile(latencies[side], 99).Round(10 * time.Microsecond).String() }
	return []line{
		{"CPU of the watched member a write, more than without", fmt.Sprintf("%.3f ms", perWrite(1)-perWrite(0)),
			fmt.Sprintf("%.3f ms without", perWrite(0))},
		{fmt.Sprintf("p99 of its writes, %d a second", loadRate), round(1), round(0) + " without"},
	}, nil
}

// busy writes for a while, and tells the time that etcd spent on it.
func (w *world) busy(ctx context.Context) (time.Duration, []time.Duration, error) {
	before, err := cpuTime(w.etcd.PID())
	if err != nil {
		return 0, nil, err
	}
	latencies, _, err := w.write(ctx, loadRate*loadSeconds, loadRate, workers, func(i int) (string, string) {
		return fmt.Sprintf("key/%04d", i%2000), object(i)
	})
	if err != nil {
		return 0, nil, err
	}
	after, err := cpuTime(w.etcd.PID())
	return after - before, latencies, err
}
