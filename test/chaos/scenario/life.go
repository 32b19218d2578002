package scenario

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/quorate/quorate/test/chaos/fault"
	"github.com/quorate/quorate/test/chaos/traffic"
)

// pacedLength is the longest scenario whose calls etcd's validators can hold at the usual pace.
const pacedLength = 15 * time.Minute

// Life plans one cluster under one operator process. It runs etcd 3.5 for a sixth of the time, 3.6 for half of it and
// 3.7 for the rest, and is then restored. The seed fixes the order of the operations, and the clock when they end.
func Life(seed uint64, length time.Duration) Plan {
	l := &life{random: rand.New(rand.NewPCG(seed, 0)), ages: []age{
		{length / 6, upgrade(etcd36)}, {length / 2, upgrade(etcd37)}, {length / 3, restore()},
	}}
	return Plan{
		Name: fmt.Sprint("life-", seed), Seed: seed, Steps: []Step{createWithArchive()}, next: l.next,
		pace: traffic.Pace * max(1, length/pacedLength), attachable: seed%2 == 1,
	}
}

// age is the time on one version of etcd, and the step that ends it.
type age struct {
	length time.Duration
	end    Step
}

type life struct {
	random *rand.Rand
	// ages are the remaining ones. The first began at the time since.
	ages  []age
	since time.Duration
	// left are the remaining steps of the round.
	left  []Step
	round int
}

// next returns the steps that follow at that time. They end with a running cluster.
func (l *life) next(now time.Duration) []Step {
	if len(l.ages) == 0 {
		return nil
	}
	if current := l.ages[0]; now-l.since >= current.length {
		l.ages, l.since = l.ages[1:], now
		return []Step{current.end}
	}
	if len(l.left) == 0 {
		l.left = l.drawRound()
	}
	n := 1
	if l.left[0].stopsAll {
		n++ // to wake the cluster
	}
	steps := l.left[:n]
	l.left = l.left[n:]
	return steps
}

// drawRound keeps the operator running, because a restart would hide a leak.
func (l *life) drawRound() []Step {
	extra := serve()
	if l.round++; l.round == 2 {
		extra = addUser()
	}
	kinds := slices.DeleteFunc(fault.Kinds(), func(k fault.Kind) bool { return k.Is(fault.StopsOperator) })
	steps := withFaults(l.random, kinds, drawOperations(l.random, l.round, extra, serve()))
	for _, step := range steps {
		for i, f := range step.Faults {
			if f.Kind.Is(fault.WholeNode) {
				step.Faults[i].Target = fault.Remote
			}
		}
	}
	return steps
}
