package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/framework"
)

// Whether etcd's HTTP API has a port of its own.
const (
	portSeparate = "separate"
	portShared   = "shared"
)

const (
	// longestPause is the limit for a planned operation, and returnGoal the goal for clients of the Service after a full
	// stop, from the return of the quorum. Both are in seconds.
	longestPause = 0.5
	returnGoal   = 5
	// removalPause is how long etcd answers nothing after its own removal (server/etcdserver/server.go, stopWithDelay).
	// removalFailures is that member's share of the requests in that time: a quarter of 240.
	removalPause    = 1
	removalFailures = 60
	// warmUp lets a client connect to all its endpoints, and its watch deliver the last events.
	warmUp = 2 * time.Second
)

// plannedResult is what one operation has cost applications in all its runs.
type plannedResult struct {
	Name string `json:"name"`
	Port string `json:"port"`
	cost

	// removes means that one of four voters is removed while it serves.
	removes bool
	// Pauses has the longest pause of each run.
	Pauses []float64 `json:"pauses"`
	// Returns has, for each full stop, the seconds from the quorum's return until all clients of the Service were back.
	Returns []float64 `json:"returns,omitempty"`
}

// plannedTurns runs the planned operations on new clusters, because a member is defragmented at most once an hour.
func plannedTurns(ctx context.Context, e *framework.Environment, o options, r *results) (err error) {
	for _, port := range o.ports {
		var plan []operation
		for _, p := range plannedOperations() {
			if slices.Contains(o.planned, p.name) {
				result := &plannedResult{Name: p.name, Port: port, removes: p.reconfigures}
				r.Planned = append(r.Planned, result)
				plan = append(plan, operation{name: p.name, from: 3, reconfigures: p.reconfigures,
					run: func(s *stage, ctx context.Context, _ *sample) error { return s.underApplications(ctx, p, result) }})
			}
		}
		o.port = port
		for turn := 1; turn <= max(o.rounds, 1) && ctx.Err() == nil; turn++ {
			say("planned operations with a %s port, round %d", port, turn)
			taken, errLive := live(ctx, e, o.withRoomFor(o.fragmented), sizeSmall, false, plan)
			err = errors.Join(err, errLive, failures(taken))
		}
	}
	return errors.Join(err, ctx.Err())
}

// underApplications runs the operation, and adds what it cost to the result.
func (s *stage) underApplications(ctx context.Context, p planned, result *plannedResult) error {
	if p.prepare != nil {
		if err := p.prepare(s, ctx); err != nil {
			return err
		}
	}
	sending, stop := context.WithCancel(ctx)
	defer stop()
	all, err := s.startApplications(sending)
	defer func() {
		for _, a := range all {
			_ = a.client.Close() // always reports that its own context has ended
		}
	}()
	if err != nil {
		return err
	}
	pause(ctx, warmUp)
	start := time.Now()
	if err := p.run(s, ctx); err != nil {
		return err
	}
	if p.fullStop {
		if err := result.awaitReturn(ctx, all); err != nil {
			return err
		}
	}
	if err := s.awaitReady(ctx); err != nil {
		return err
	}
	stop()
	result.add(ctx, all, start)
	s.say("%s, %s port, %.0f s: %+v %.1f", p.name, result.Port, time.Since(start).Seconds(), result.cost, result.Returns)
	return nil
}

func (s *stage) startApplications(sending context.Context) (all []*application, _ error) {
	for _, r := range slices.Repeat(routes(), applicationsPerRoute) {
		c, err := s.connect(sending, r, 3)
		if err != nil {
			return all, err
		}
		a, err := startApplication(sending, r, c)
		if err != nil {
			return all, errors.Join(err, c.Close())
		}
		all = append(all, a)
	}
	return all, nil
}

// awaitReturn is called when the quorum has just returned.
func (r *plannedResult) awaitReturn(ctx context.Context, all []*application) error {
	quorum, last := time.Now(), time.Duration(0)
	err := repeat(ctx, "wait for the clients", func(context.Context) error {
		for _, a := range all {
			back := a.servedAfter(quorum)
			if back.IsZero() {
				return fmt.Errorf("a client of the %s gets no answer", a.route)
			}
			if a.route == byService {
				last = max(last, back.Sub(quorum))
			}
		}
		return nil
	})
	r.Returns = append(r.Returns, last.Seconds())
	return err
}

func (r *plannedResult) add(ctx context.Context, all []*application, start time.Time) {
	for _, a := range all {
		a.running.Wait()
	}
	pause(ctx, warmUp)
	before := r.Pause
	r.Pause = 0
	for _, a := range all {
		a.addTo(&r.cost, start)
	}
	r.Pauses, r.Pause = append(r.Pauses, r.Pause), max(before, r.Pause)
}

// judgePlanned gives the limits to the gate. With a shared port, etcd fails the requests in flight when it stops.
func (r *results) judgePlanned(g *gate.Gate) {
	for _, p := range r.Planned {
		name := fmt.Sprintf("%s, %s port: ", p.Name, p.Port)
		if len(p.Returns) > 0 {
			g.Compare(gate.Figure{
				Name: name + "Service clients back after the quorum, s", Value: slices.Max(p.Returns), Goal: returnGoal,
				Ungated: true, // it depends on where the outage ends in gRPC's backoff
			})
			continue
		}
		longest, failed := longestPause, 0
		if p.removes {
			longest, failed = longestPause+removalPause, removalFailures*len(p.Pauses)
		}
		g.Limit(name+"longest pause, s", p.Pause, longest)
		g.Limit(name+"lost watches and sessions", float64(p.LostWatches+p.LostSessions), 0)
		if p.Port == portSeparate {
			g.Limit(name+"failed requests", float64(p.FailedReads+p.FailedWrites), float64(failed))
		}
	}
}

func (r *results) printPlanned(line func(string, ...any)) {
	if len(r.Planned) == 0 {
		return
	}
	line("\nWhat planned operations cost applications, in all runs together.")
	line("operation\tport\trequests\tfailed reads\tfailed writes\tin a transfer: refused, dropped\t" +
		"lost watches, sessions\tlongest pause of each run, s")
	for _, p := range r.Planned {
		line("%s\t%s\t%d\t%d\t%d\t%d, %d\t%d, %d\t%.2f", p.Name, p.Port, p.Requests, p.FailedReads, p.FailedWrites,
			p.Refused, p.Dropped, p.LostWatches, p.LostSessions, p.Pauses)
	}
	for _, p := range r.Planned {
		if len(p.Returns) > 0 {
			line("%s, %s port: Service clients were back %.1f s after the quorum", p.Name, p.Port, p.Returns)
			continue
		}
		for _, text := range slices.Sorted(maps.Keys(p.Errors)) {
			line("%s, %s port: %d times %s", p.Name, p.Port, p.Errors[text], text)
		}
	}
}
