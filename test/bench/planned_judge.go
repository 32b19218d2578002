package main

import (
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/test/bench/gate"
)

// Goals and limits of planned operations. Times are in seconds.
const (
	pauseGoal = 0.5
	// longestPause is etcd's election timeout, and gRPC's first backoff. A planned operation must cost neither.
	longestPause = 1.0
	// removalPause allows for the second in which etcd answers nothing after its own removal
	// (server/etcdserver/server.go, stopWithDelay).
	removalPause = 1.5
	// removalFailures are the writes on the open connections to a member whose raft stops, which takes about 100 ms. Six
	// clients have at most one each, and start two writes in that time. A replacement removes two members.
	removalFailures = 6 * 2 * 2
	// examplePause allows for one attempt that reaches its deadline.
	examplePause = 1.5
	// returnGoal is for clients of the Service after a full stop, from the return of the quorum.
	returnGoal = 5
)

// ofRuns summarizes one figure of all runs.
func ofRuns[T int | float64](p *plannedResult, figure func(cost) T) summary {
	var values []float64
	for _, run := range p.Runs {
		values = append(values, float64(figure(run)))
	}
	return summarize(values)
}

func (r *results) judgePlanned(g *gate.Gate) {
	for _, p := range r.Planned {
		switch name := fmt.Sprintf("%s, %s port: ", p.Name, p.Port); {
		case len(p.Returns) > 0:
			g.Compare(gate.Figure{
				Name: name + "Service clients back after the quorum, s", Value: slices.Max(p.Returns), Goal: returnGoal,
				Ungated: true, // it depends on where the outage ends in gRPC's backoff
			})
		case len(p.Runs) > 0: // otherwise it has failed, and so has the benchmark
			p.judge(g, name)
		}
	}
}

// judge holds the median run to what a stall of the machine can exceed, and every run to the rest.
func (p *plannedResult) judge(g *gate.Gate, name string) {
	goal, longest, failed := pauseGoal, longestPause, 0.0
	if p.removes {
		goal, longest, failed = removalPause, removalPause, removalFailures
	}
	paused := ofRuns(p, func(c cost) float64 { return c.Pause }).Median
	g.Compare(gate.Figure{Name: name + "median pause, s", Value: paused, Goal: goal, Ungated: true})
	g.LimitTime(name+"median pause, s", paused, longest)
	g.Limit(name+"median leader changes", ofRuns(p, func(c cost) int { return c.LeaderChanges }).Median, 1)
	g.LimitTime(name+"median pause of the example, s",
		ofRuns(p, func(c cost) float64 { return c.Example.Pause }).Median, examplePause)
	g.Limit(name+"failed operations of the example", ofRuns(p, func(c cost) int { return c.Example.Failed }).Max, 0)
	g.Limit(name+"lost watches and sessions", ofRuns(p, func(c cost) int { return c.LostWatches + c.LostSessions }).Max, 0)
	g.Limit(name+"median failed requests, including transfers", // an election fails about 120
		ofRuns(p, func(c cost) int { return c.FailedReads + c.FailedWrites + c.Refused + c.Dropped }).Median, removalFailures)
	if p.Port == portSeparate { // with a shared port, etcd fails the requests in flight when it stops
		g.Limit(name+"median failed requests",
			ofRuns(p, func(c cost) int { return c.FailedReads + c.FailedWrites }).Median, failed)
	}
}

func (r *results) printPlanned(line func(string, ...any)) {
	if len(r.Planned) == 0 {
		return
	}
	line("\nWhat each run of a planned operation cost default clients, and the manual's example. Times are in seconds.")
	line("operation\tport\tleader changes\trequests\tfailed reads, writes\tin a transfer: refused, dropped\t" +
		"slowest failure\tlost watches, sessions\tpause\texample: writes, retries, failed\tpause")
	for _, p := range r.Planned {
		for _, c := range p.Runs {
			line("%s\t%s\t%d\t%d\t%d, %d\t%d, %d\t%.2f\t%d, %d\t%.2f\t%s", p.Name, p.Port, c.LeaderChanges, c.Requests,
				c.FailedReads, c.FailedWrites, c.Refused, c.Dropped, c.LongestFailure, c.LostWatches, c.LostSessions, c.Pause,
				c.Example.cells())
		}
	}
	for _, p := range r.Planned {
		if len(p.Returns) > 0 {
			line("%s, %s port: Service clients were back %.1f s after the quorum", p.Name, p.Port, p.Returns)
			continue
		}
		for i, c := range p.Runs {
			for _, text := range slices.Sorted(maps.Keys(c.Errors)) {
				line("%s, %s port, run %d: %d times %s", p.Name, p.Port, i+1, c.Errors[text], text)
			}
		}
	}
}
