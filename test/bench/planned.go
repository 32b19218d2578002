package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/test/framework"
)

// Whether etcd's HTTP API has a port of its own.
const (
	portSeparate = "separate"
	portShared   = "shared"
)

const (
	// plannedRuns is the least number of runs whose median ignores one stall of the disk that all members share.
	plannedRuns = 3
	// warmUp lets a client connect to all its endpoints, and its watch deliver the last events.
	warmUp = 2 * time.Second
)

// plannedResult is what one operation has cost applications in all its runs.
type plannedResult struct {
	Name string `json:"name"`
	Port string `json:"port"`
	// removes means that one of four voters is removed while it serves.
	removes bool
	Runs    []cost `json:"runs"`
	// Returns has, for each full stop, the seconds from the quorum's return until all clients of the Service were back.
	Returns []float64 `json:"returns,omitempty"`
}

// plannedTurns repeats the planned operations on one cluster, and those that cannot be repeated on new ones.
func plannedTurns(ctx context.Context, e *framework.Environment, o options, r *results) (err error) {
	if err := buildExample(ctx, e); err != nil {
		return err
	}
	for _, port := range o.ports {
		var repeated, once []operation
		for _, p := range plannedOperations() {
			if !slices.Contains(o.planned, p.name) {
				continue
			}
			result := &plannedResult{Name: p.name, Port: port, removes: p.reconfigures}
			r.Planned = append(r.Planned, result)
			ops := p.withSetup(func(s *stage, ctx context.Context, _ *sample) error {
				return s.underApplications(ctx, p, result)
			})
			if p.once {
				once = append(once, ops...)
			} else {
				repeated = append(repeated, ops...)
			}
		}
		o.port = port
		plan := append(slices.Repeat(repeated, o.plannedRounds), once...)
		for turn := 1; turn <= o.plannedRounds && len(plan) > 0 && ctx.Err() == nil; turn, plan = turn+1, once {
			say("planned operations with a %s port, cluster %d", port, turn)
			taken, errLive := measureWithUpgrade(ctx, e, o.withRoomFor(o.fragmented), sizeSmall, false, plan)
			err = errors.Join(err, errLive, failures(taken))
		}
	}
	return errors.Join(err, ctx.Err())
}

func buildExample(ctx context.Context, e *framework.Environment) error {
	_, err := e.Run(ctx, "go", "build", "-o", exampleProgram, "./docs/examples/client")
	return err
}

// underApplications runs the operation, and adds what it cost to the result.
func (s *stage) underApplications(ctx context.Context, p planned, result *plannedResult) error {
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
	examples, err := s.startExamples(sending, p)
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
	example, took := costOfExamples(ctx, examples, start), time.Since(start)
	stop()
	run := costOf(ctx, all, start)
	run.Example = example
	result.Runs = append(result.Runs, run)
	s.say("%s, %s port, %.0f s: %+v %.1f", p.name, result.Port, took.Seconds(), run, result.Returns)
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

// costOf waits for the last requests and events, and counts what was lost since the start.
func costOf(ctx context.Context, all []*application, start time.Time) (c cost) {
	for _, a := range all {
		a.running.Wait()
	}
	pause(ctx, warmUp)
	for _, a := range all {
		a.addTo(&c, start)
	}
	return c
}
