package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/recorder"
)

const (
	// window is the period over which throughput and latency are taken, and recoveryGoal when they should be back.
	window       = 10 * time.Second
	recoveryGoal = 45 * time.Second
	faultTime    = time.Minute + window
	// latencyGoal is how many times its healthy value the p99 latency may be.
	latencyGoal = 2
	// slowWriters is the number of clients on each route. Each has one connection to the Service, so with fewer, often
	// none would reach the slow member. Each waits for slowDelay between its writes.
	slowWriters = 6
	slowDelay   = 50 * time.Millisecond
	// slowTimeout is the timeout of their requests, as in etcdctl. They retry nothing.
	slowTimeout = 5 * time.Second
)

// The figures of a slow member. Each name follows the name of the fault and the route.
const (
	healthyRate    = ": healthy writes a second"
	healthyLatency = ": healthy p99, ms"
	lateRate       = ": share of the healthy throughput after 60 s"
	lateLatency    = ": times the healthy p99 after 60 s"
	recoveredAfter = ": recovered after, seconds"
	servedAfter    = ": throughput back after, seconds"
	podsRestarted  = ": Pods restarted"
)

func slowFigures() []string {
	return []string{healthyRate, healthyLatency, lateRate, lateLatency, recoveredAfter, servedAfter, podsRestarted}
}

func (f slowFault) operation() operation {
	return operation{name: f.name, from: 3, run: func(s *stage, ctx context.Context, l *sample) error {
		return s.slowDown(ctx, l, f)
	}}
}

// slowDown compares what clients get after the fault with what they got before it.
func (s *stage) slowDown(ctx context.Context, l *sample, f slowFault) error {
	victim, err := s.victim(ctx, f)
	if err != nil {
		return err
	}
	all, err := s.write(ctx, slowWriters, 3, recorder.Options{Delay: slowDelay, Timeout: slowTimeout})
	if err != nil {
		return err
	}
	defer all.stop()
	pause(ctx, 2*window) // the operator learns within that time that clients write
	start := time.Now()
	undo, err := f.cause(ctx, s, victim)
	if err != nil {
		return err
	}
	restarts := s.followFault(ctx)
	end := time.Now()
	all.stop()
	l.writing = map[string]float64{}
	for _, r := range routes() {
		healthy, after := all.service(r, start.Add(-window), start), all.service(r, start, end)
		maps.Copy(l.writing, after.measured(f.name+string(r), healthy.throughput()))
		maps.Copy(l.writing, after.compared(f.name+string(r), healthy))
		l.times[f.name] = max(l.times[f.name], l.writing[f.name+string(r)+recoveredAfter])
		l.writing[f.name+string(r)+podsRestarted] = float64(restarts)
		s.say("%s, %s: share of the healthy throughput every %s: %.2f", f.name, r, window/2, after.shares(healthy))
	}
	if restarts > 1 {
		err = fmt.Errorf("%d Pods were restarted, but one is enough", restarts)
	}
	if err := errors.Join(err, undo(), ctx.Err()); err != nil {
		return err
	}
	if _, err := s.observer.awaitWhole(ctx, whole{voters: 3}); err != nil {
		return err
	}
	return s.checkWrites(ctx, all)
}

// followFault prints what the status says for faultTime, and returns how many Pods were deleted meanwhile.
func (s *stage) followFault(ctx context.Context) int {
	deleted, said := map[types.UID]bool{}, ""
	for start := time.Now(); time.Since(start) < faultTime && ctx.Err() == nil; pause(ctx, slowDelay) {
		pods, _ := s.observer.list(ctx) // from the cache
		for i := range pods {
			if pods[i].DeletionTimestamp != nil {
				deleted[pods[i].UID] = true
			}
		}
		if c, err := s.observer.cluster(ctx); err == nil {
			status := fmt.Sprintf("leader %q, %d restarted", ptr.Deref(c.Status.Leader, ""), len(deleted))
			if len(c.Status.Waits) > 0 {
				status += ": " + c.Status.Waits[0].Message
			}
			if status != said {
				s.say("after %.0f s: %s", time.Since(start).Seconds(), status)
			}
			said = status
		}
	}
	return len(deleted)
}

// shares returns the throughput in each half window, as a share of the healthy one.
func (s service) shares(healthy service) (all []float64) {
	for from := s.from; !from.Add(window / 2).After(s.to); from = from.Add(window / 2) {
		all = append(all, s.within(from, from.Add(window/2)).throughput()/healthy.throughput())
	}
	return all
}

// served returns the time from which every half window has enough throughput, so a pause in the fault is no recovery.
func (s service) served(healthy service) time.Duration {
	since := s.to
	for from := s.to.Add(-window / 2); !from.Before(s.from); from = from.Add(-time.Second) {
		if s.within(from, from.Add(window/2)).throughput() < servedShare*healthy.throughput() {
			break
		}
		since = from
	}
	return since.Sub(s.from)
}

// compared returns the figures of a slow member by name.
func (s service) compared(name string, healthy service) map[string]float64 {
	late := s.within(s.to.Add(-window), s.to)
	return map[string]float64{
		name + healthyRate:    healthy.throughput(),
		name + healthyLatency: 1000 * healthy.p99(),
		name + lateRate:       late.throughput() / healthy.throughput(),
		name + lateLatency:    late.p99() / healthy.p99(),
		name + recoveredAfter: max(s.recovered(healthy), s.served(healthy)).Seconds(),
		name + servedAfter:    s.served(healthy).Seconds(),
	}
}

// recovered returns the start of the first window with enough throughput, a low enough latency and no failed request,
// or else the whole period. A client that is stuck on the slow member sends too few requests to show in the p99.
func (s service) recovered(healthy service) time.Duration {
	for from := s.from; !from.Add(window).After(s.to); from = from.Add(time.Second) {
		w := s.within(from, from.Add(window))
		fast := w.throughput() >= servedShare*healthy.throughput() && w.p99() <= latencyGoal*healthy.p99()
		if fast && recorder.NewRecord(from, w.requests).Failed == 0 {
			return from.Sub(s.from)
		}
	}
	return s.to.Sub(s.from)
}

// slowTurns gives each fault its own cluster, because the operator avoids a slow member for minutes afterward.
func slowTurns(ctx context.Context, e *framework.Environment, o options, r *results) error {
	var samples []sample
	defer func() { r.compareSlow(samples) }()
	for turn := 1; turn <= min(o.repeats, 3); turn++ {
		for _, f := range slowFaults() {
			if !o.wants(f.part) {
				continue
			}
			for _, hand := range []bool{turn%2 == 1, turn%2 == 0} {
				if hand && !o.slowBaseline {
					continue
				}
				taken, err := live(ctx, e, o, sizeSmall, hand, []operation{f.operation()})
				samples = append(samples, taken...)
				if err := errors.Join(err, ctx.Err()); err != nil {
					return fmt.Errorf("%s, %s: %w", side(hand), f.name, err)
				}
			}
		}
	}
	return nil
}

func (r *results) compareSlow(samples []sample) {
	g := group{sizeSmall, samples}
	for _, f := range slowFaults() {
		if m, ran := g.operation(f.name); ran {
			r.Slow = append(r.Slow, m)
			r.Writing = append(r.Writing, g.written(f.name, clientFigures())...)
			r.Recovery = append(r.Recovery, g.written(f.name, slowFigures())...)
		}
	}
}

// judgeSlow gives the gate the time until clients on both routes have recovered.
func (r *results) judgeSlow(g *gate.Gate) (errs []error) {
	for _, m := range r.Slow {
		for _, failure := range m.Failures {
			errs = append(errs, fmt.Errorf("%s: %s", m.Name, failure))
		}
		if m.Operator != nil {
			g.Compare(gate.Figure{
				Name: r.title(m) + " until clients recover, s", Value: m.Operator.Median, Goal: recoveryGoal.Seconds(),
				Noise: recoveryNoise, Ungated: m.Name == inBursts,
			})
		}
	}
	return errs
}
