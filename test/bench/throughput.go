package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/framework"
)

const (
	// workers share one client of all endpoints, and send one request after the other for loadTime.
	workers  = 32
	loadTime = 2 * time.Second
	// turnsPerRepeat is how often each cluster gets the load.
	turnsPerRepeat = 2
	// The figures, and how many times the baseline's they should be with a separate port.
	readRate, readGoal   = "reads a second", 1.5
	writeRate, writeGoal = "writes a second", 1.3
)

// throughputTurns compares a StatefulSet that has one port with the operator's cluster, for each kind of port. All run
// at the same time and get the load in turn, because the machine's speed drifts more than they differ.
func throughputTurns(ctx context.Context, e *framework.Environment, o options, r *results) (err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	defer func() { err = errors.Join(err, removeNamespaces(ctx, e)) }()
	var stages []*stage
	for _, o.port = range append([]string{""}, o.ports...) {
		s, err := prepare(ctx, e, o, o.port == "")
		if err != nil {
			return err
		}
		defer s.observer.close()
		s.size, stages = sizeSmall, append(stages, s)
		if s.play(ctx, nil); failures(s.samples) != nil {
			return failures(s.samples)
		}
	}
	samples := map[string][]sample{}
	for _, s := range slices.Repeat(stages, turnsPerRepeat*o.repeats) {
		l := sample{hand: s.hand}
		if err := s.saturate(ctx, &l); err != nil {
			return fmt.Errorf("measure the throughput: %w", err)
		}
		samples[s.options.port] = append(samples[s.options.port], l)
	}
	for _, port := range o.ports {
		g := group{port + " port", append(samples[port], samples[""]...)}
		r.Throughput = append(r.Throughput,
			g.gather(func(l sample) map[string]float64 { return l.writing }, readRate, writeRate)...)
	}
	return nil
}

func failures(samples []sample) (err error) {
	for _, l := range samples {
		err = errors.Join(err, l.failure)
	}
	return err
}

// saturate writes values of 1 kB, and reads them linearizably.
func (s *stage) saturate(ctx context.Context, l *sample) error {
	c, err := s.connect(ctx, byEndpoints, 3)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }() // always reports that its own context has ended
	value := strings.Repeat("x", 1000)
	put := func(key string) clientv3.Op { return clientv3.OpPut(key, value) }
	get := func(key string) clientv3.Op { return clientv3.OpGet(key) }
	_, errWarm := rate(ctx, c, get) // until it is connected to all members
	writes, errWrite := rate(ctx, c, put)
	reads, errRead := rate(ctx, c, get)
	l.writing = map[string]float64{readRate: reads, writeRate: writes}
	s.say("%.0f %s, %.0f %s", reads, readRate, writes, writeRate)
	return errors.Join(errWarm, errWrite, errRead)
}

// rate returns how many requests a second were answered.
func rate(ctx context.Context, c *clientv3.Client, request func(key string) clientv3.Op) (float64, error) {
	var done atomic.Int64
	var all sync.WaitGroup
	errs, start := make([]error, workers), time.Now()
	for worker := range workers {
		all.Go(func() {
			for n := 0; time.Since(start) < loadTime && errs[worker] == nil; n++ {
				_, errs[worker] = c.Do(ctx, request(fmt.Sprint("/load/", worker, "/", n%100)))
				done.Add(1)
			}
		})
	}
	all.Wait()
	return float64(done.Load()) / time.Since(start).Seconds(), errors.Join(errs...)
}

// judgeThroughput gives the gate the time per request with a separate port, because there lower is better.
func (r *results) judgeThroughput(g *gate.Gate) {
	goals := map[string]float64{readRate: readGoal, writeRate: writeGoal}
	for _, m := range r.Throughput {
		if strings.HasPrefix(m.Size, portSeparate) && r.TLS {
			g.Compare(gate.Figure{
				Name:  "throughput with a separate port: µs for each of the " + strings.Fields(m.Name)[0],
				Value: 1e6 / m.Operator.Median, Baseline: 1e6 / m.Baseline.Median, Goal: 1 / goals[m.Name],
			})
		}
	}
}

func (r *results) printThroughput(line func(string, ...any)) {
	if len(r.Throughput) > 0 {
		line("\nthroughput\tthe operator's cluster has\tbaseline, shared port\toperator\tratio")
	}
	for _, m := range r.Throughput {
		line("%s\ta %s\t%s\t%s\t%s", m.Name, m.Size, spread(m.Baseline), spread(m.Operator), ratio(m.Ratio))
	}
}
