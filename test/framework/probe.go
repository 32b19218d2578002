package framework

import (
	"context"
	"slices"
	"sync"
	"time"
)

const (
	// probeTimeout is the deadline of each attempt, as docs/applications.md advises.
	probeTimeout = time.Second
	// dialInterval finds one dead Pod of three within 0.15 s on average.
	dialInterval = 50 * time.Millisecond
)

// Probe starts attempts at a fixed rate. None waits for the one before it, so one that hangs hides no other.
type Probe struct {
	stop    context.CancelFunc
	running sync.WaitGroup

	mu       sync.Mutex
	failures Failures
}

// Failures are the times at which the failed attempts of a Probe began, in order.
type Failures []time.Time

// Since leaves out the failures before a moment.
func (f Failures) Since(moment time.Time) Failures {
	first, _ := slices.BinarySearchFunc(f, moment, time.Time.Compare)
	return f[first:]
}

// Span is the time from the first failure to the last.
func (f Failures) Span() time.Duration {
	if len(f) == 0 {
		return 0
	}
	return f[len(f)-1].Sub(f[0])
}

// StartProbe starts a Probe, which runs until it is stopped or the context ends.
func StartProbe(ctx context.Context, every time.Duration, attempt func(context.Context) error) *Probe {
	starting, stop := context.WithCancel(ctx)
	p := &Probe{stop: stop}
	p.running.Go(func() {
		ticker := time.NewTicker(every)
		defer ticker.Stop()
		for ; starting.Err() == nil; <-ticker.C {
			p.running.Go(func() { p.try(ctx, attempt) })
		}
	})
	return p
}

func (p *Probe) try(ctx context.Context, attempt func(context.Context) error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	start := time.Now()
	if attempt(ctx) != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.failures = append(p.failures, start)
	}
}

// Stop waits for the attempts in flight, and returns all that failed. It may be called more than once.
func (p *Probe) Stop() Failures {
	p.stop()
	p.running.Wait()
	return slices.SortedFunc(slices.Values(p.failures), time.Time.Compare)
}

// ProbeConnections keeps opening new TCP connections to an address.
func (n *NodeNetwork) ProbeConnections(ctx context.Context, address string) *Probe {
	return StartProbe(ctx, dialInterval, func(ctx context.Context) error {
		conn, err := n.Dial(ctx, address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
}
