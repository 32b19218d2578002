package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/quorate/quorate/test/bench/gate"
)

// The sources of noise, in seconds.
const (
	// kubeletNoise is one period of the kubelet to start or stop a container, and another to probe it.
	kubeletNoise = 2
	// joinNoise is etcd's timeout, which a new member avoids only by chance.
	joinNoise = 7
	// outageNoise is the time for which a stopping leader may try to hand over to a member that stops too.
	outageNoise = 7
	// recoveryNoise is the timeout of a request that still reached the slow member. Much more would let a run pass in
	// which clients never recover.
	recoveryNoise = 5
)

// noise is how many seconds chance alone can add to an operation on the operator's side, with the large database.
// With the small one, chance decides whether the baseline meets etcd's timeouts, so it cannot show the machine's speed.
func noise(operation string) float64 {
	switch operation {
	case allDeleted, allDeleted + ofFive:
		return kubeletNoise + outageNoise
	case woken, woken + ofFive:
		return 2 * kubeletNoise // the last of several members, and an election
	case scaleUp:
		return kubeletNoise + 2*joinNoise
	case volumeLost, repairDone:
		return kubeletNoise + joinNoise
	case restartDone, upgradeDone:
		return 2 * kubeletNoise // three members, which are rarely all unlucky
	default:
		return kubeletNoise
	}
}

// judge gives the results to the gate. It returns the operations that failed, lost a write or cannot be compared.
func (r *results) judge(g *gate.Gate) error {
	errs := r.judgeSlow(g)
	r.judgeThroughput(g)
	r.judgePlanned(g)
	r.judgeCold(g)
	r.judgeColdRestart(g)
	r.judgeDeadNode(g)
	r.judgeCaches(g)
	for _, m := range r.Measurements {
		name := r.title(m)
		for _, failure := range m.Failures {
			errs = append(errs, fmt.Errorf("%s: %s", name, failure))
		}
		switch {
		case m.Ratio > 0:
			g.Compare(gate.Figure{
				Name: name + ", s", Value: m.Operator.Median, Baseline: m.Baseline.Median, Goal: m.Target,
				Noise: noise(m.Name), Ungated: m.Size != sizeLarge && m.Name != scaleDown, // which meets no such timeout
			})
		case len(m.Failures) == 0:
			errs = append(errs, fmt.Errorf("%s: only one side was measured", name))
		}
	}
	for _, w := range r.Writing {
		switch {
		case w.Limit == nil || w.Operator == nil:
		case strings.HasSuffix(w.Name, longestGap):
			g.LimitTime(r.title(w), w.Operator.Max, *w.Limit)
		default:
			g.Limit(r.title(w), w.Operator.Max, *w.Limit)
		}
	}
	if r.Rest != nil {
		g.Limit("writes to Kubernetes at rest", float64(len(r.Rest.Writes)), 0)
	}
	return errors.Join(errs...)
}

func (r *results) title(m measurement) string {
	if !r.TLS {
		return fmt.Sprintf("%s (%s, no TLS)", m.Name, m.Size)
	}
	return fmt.Sprintf("%s (%s)", m.Name, m.Size)
}
