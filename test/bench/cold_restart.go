package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/framework"
)

const (
	coldRestart      = "follower restarts on a cold disk"
	coldRestartPause = coldRestart + ": longest pause"
	// coldRestartGoal is the longest pause of writes, in seconds.
	coldRestartGoal = 1
	// stallNoise is a stall of the disk that all members share, in seconds.
	stallNoise = 1
	// afterStart is how long clients keep writing after the member is ready. A peer may still hash for it.
	afterStart = 5 * time.Second
)

// coldRestartTurns measures one side after the other, because their volumes share a disk.
func coldRestartTurns(ctx context.Context, e *framework.Environment, o options, r *results) error {
	// With the check, every start of the StatefulSet would make its peers hash, which a typical one does not.
	o.withoutInitialCheck = true
	fill := func(s *stage, ctx context.Context, _ *sample) error { return s.writeFragments(ctx) }
	plan := append([]operation{{name: "setup for " + coldRestart, from: 3, run: fill}},
		slices.Repeat([]operation{{name: coldRestart, from: 3, run: (*stage).restartCold}}, min(o.repeats, 3))...)
	var samples []sample
	defer func() { r.compareColdRestart(samples, o.fragmented) }()
	return withEarlyWriteback(kernelVM, func() (err error) {
		for _, hand := range []bool{true, false} {
			taken, errLive := live(ctx, e, o.withRoomFor(o.fragmented), sizeSmall, hand, plan)
			samples, err = append(samples, taken...), errors.Join(err, errLive, failures(taken))
		}
		return err
	})
}

// restartCold deletes a follower's Pod gracefully, as a drain does, while no member has its database in the page cache.
func (s *stage) restartCold(ctx context.Context, l *sample) error {
	_, followers, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	restart := func(ctx context.Context) error { return deletePod(ctx, s.env.Client, &followers[0].pod) }
	return s.withColdDisks(ctx, func() error {
		return s.whileWriting(ctx, l, coldRestart, func(ctx context.Context) error {
			start := time.Now()
			if err := s.change(ctx, whole{voters: 3, deleted: followers[:1]}, restart); err != nil {
				return err
			}
			l.times[coldRestart] = time.Since(start).Seconds()
			pause(ctx, afterStart)
			return ctx.Err()
		})
	})
}

// compareColdRestart takes the longer pause of the two routes.
func (r *results) compareColdRestart(samples []sample, megabytes int) {
	r.ColdRestart = group{fmt.Sprintf("%d MB", megabytes), samples}.gather(func(l sample) map[string]float64 {
		if l.operation != coldRestart || l.failure != nil {
			return nil
		}
		figures := map[string]float64{}
		for _, route := range routes() {
			figures[coldRestartPause] = max(figures[coldRestartPause], l.writing[coldRestart+string(route)+longestGap])
		}
		return figures
	}, coldRestartPause)
}

// judgeColdRestart takes the worst restart. The goal is a time, so the figure has no baseline.
func (r *results) judgeColdRestart(g *gate.Gate) {
	for _, m := range r.ColdRestart {
		if m.Operator != nil {
			g.Compare(gate.Figure{Name: r.title(m) + ", s", Value: m.Operator.Max, Goal: coldRestartGoal, Noise: stallNoise})
		}
	}
}
