package main

import (
	"context"
	"slices"
)

// The operations, each timed until the cluster is whole.
const (
	createVoters  = "create"
	scaleUp       = "scale 3 -> 5"
	scaleDown     = "scale 5 -> 3"
	volumeLost    = "volume lost"
	killRevived   = "follower killed"
	leaderDeleted = "leader deleted"
	allDeleted    = "all Pods deleted"
	woken         = "waking"
	restartDone   = "rolling restart"
	upgradeDone   = "upgrade in place"
	repairDone    = "node lost, from removal"
)

// ofFive follows the name of an operation that also runs with five members.
const ofFive = ", 5 members"

// ratioTarget is how many times the baseline's median an operation may take.
func ratioTarget(name string) float64 {
	switch {
	case fullStop(name):
		return 0.5
	case name == scaleUp, name == volumeLost, name == repairDone:
		return 1
	case name == createVoters:
		return 1.2
	case name == scaleDown:
		return 1.5 // the baseline does not drain
	default:
		return 1.1
	}
}

// operation is one measurement on a cluster in use.
type operation struct {
	name string
	// from is the number of voters that it starts with.
	from int
	// reconfigures is set if it begins with a membership change, which etcd refuses for recently connected members.
	reconfigures bool
	run          func(*stage, context.Context, *sample) error
}

// plan returns the operations of one life after the creation. The membership changes come first, when the members have
// been connected for long enough anyway. The upgrade cannot be undone, and the lost node disturbs Kubernetes, so these
// two come last and run once.
func (o options) plan(size string) []operation {
	short, outages := 3, 2
	if size == sizeLarge {
		short, outages = 2, 1
	}
	var plan []operation
	times := func(part string, rounds int, operations ...operation) []operation {
		if o.rounds > 0 && part != partUpgrade && part != partRepair {
			rounds = o.rounds
		}
		if !o.wants(part) {
			rounds = 0
		}
		return slices.Repeat(operations, rounds)
	}
	add := func(part string, rounds int, operations ...operation) {
		plan = append(plan, times(part, rounds, operations...)...)
	}
	up, down := operation{scaleUp, 3, true, (*stage).grow}, operation{scaleDown, 5, true, (*stage).shrink}
	add(partScale, 1, up, down)
	// Outages of five members use the first scale-up, or need their own.
	five := slices.Concat(times(partAllPods, outages, operation{allDeleted + ofFive, 5, false, (*stage).deleteAll}),
		times(partWake, outages, operation{woken + ofFive, 5, false, (*stage).wake}))
	if len(five) > 0 && len(plan) == 0 {
		plan = []operation{up, down}
	}
	plan = slices.Insert(plan, min(1, len(plan)), five...)
	add(partVolume, 1, operation{volumeLost, 3, true, (*stage).loseVolume})
	add(partKill, short, operation{killRevived, 3, false, (*stage).kill})
	add(partLeader, 3, operation{leaderDeleted, 3, false, (*stage).deleteLeader})
	add(partAllPods, outages, operation{allDeleted, 3, false, (*stage).deleteAll})
	add(partWake, outages, operation{woken, 3, false, (*stage).wake})
	add(partRestart, 1, operation{restartDone, 3, false, (*stage).restart})
	add(partUpgrade, 1, operation{upgradeDone, 3, false, (*stage).upgrade})
	add(partRepair, 1, operation{repairDone, 3, false, (*stage).repair})
	return plan
}

// operationNames are the rows of the table, in order.
func operationNames() []string {
	names := []string{createVoters}
	for _, op := range (options{parts: parts(), rounds: 1}).plan(sizeSmall) {
		names = append(names, op.name)
	}
	return names
}

func (s *stage) create(ctx context.Context, l *sample) error {
	return s.time(ctx, l, createVoters, whole{voters: 3}, s.subject.create)
}

func (s *stage) grow(ctx context.Context, l *sample) error {
	return s.timeInUse(ctx, l, scaleUp, whole{voters: 5}, s.subject.grow)
}

func (s *stage) shrink(ctx context.Context, l *sample) error {
	return s.timeInUse(ctx, l, scaleDown, whole{voters: 3}, s.subject.shrink)
}
