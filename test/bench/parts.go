package main

import (
	"context"
	"errors"
	"flag"
	"slices"
	"strings"

	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/framework"
)

// operationParts share their clusters, so they are measured and repeated together.
func operationParts() []string {
	return []string{
		partCreate, partScale, partVolume, partKill, partLeader, partAllPods, partWake, partRestart, partUpgrade, partRepair,
	}
}

func faultParts() []string {
	return []string{
		partSlowDisk, partHungDisk, partOnOffDisk, partWrongMTU, partIsolated, partLossyLink, partStarved, partBursts,
		partThrottled,
	}
}

// parts are all of them.
func parts() []string {
	return slices.Concat([]string{partIssue}, operationParts(), faultParts(),
		[]string{partThroughput, partPlanned, partCold, partColdRestart, partDeadNode, partDNSCache, partRest})
}

// expandGroups returns the parts that a value of -only stands for.
func expandGroups(only string) (names []string) {
	groups := map[string][]string{"all": parts(), "operations": operationParts(), "faults": faultParts()}
	for name := range strings.SplitSeq(only, ",") {
		if group, found := groups[name]; found {
			names = append(names, group...)
		} else {
			names = append(names, name)
		}
	}
	return names
}

// useShortForm sets the flags that were not given, so that most operations run once. The part dns-cache covers
// the small database, planned the upgrade, and cold the defragmentation.
func useShortForm(fs *flag.FlagSet) (err error) {
	values := map[string]string{
		"only": "create,scale,volume,kill,leader,all-pods,wake,restart,repair,hung-disk,planned,cold," +
			"cold-restart,dead-node,dns-cache,rest",
		"planned": "replacement,eviction,upgrade", // they include a removal, a Pod deletion and a rolling restart
		"repeats": "1", "rounds": "1", "rest": "1m", "sizes": sizeLarge, "ports": portShared,
	}
	fs.Visit(func(given *flag.Flag) { delete(values, given.Name) })
	for name, value := range values {
		err = errors.Join(err, fs.Set(name, value))
	}
	return err
}

// part has its own clusters, so it can fail or be repeated without the others.
type part struct {
	name    string
	options options
	measure func(context.Context, *framework.Environment, options, *results) error
}

func (o options) selectedParts() (selected []part) {
	if o.wants(operationParts()...) {
		selected = append(selected, part{"operations", o, operationTurns})
	}
	var others []part
	for _, name := range faultParts() {
		oneFault := o
		oneFault.parts = []string{name}
		others = append(others, part{name, oneFault, slowTurns})
	}
	others = append(others, part{partThroughput, o, throughputTurns}, part{partPlanned, o, plannedTurns},
		part{partCold, o, coldTurns}, part{partColdRestart, o, coldRestartTurns}, part{partDeadNode, o, deadNodeTurns},
		part{partDNSCache, o, cacheTurns}, part{partRest, o, restTurn}, part{partIssue, o, issueTurn})
	return append(selected, slices.DeleteFunc(others, func(p part) bool { return !o.wants(p.name) })...)
}

// measureParts runs and judges every part, also after another has failed.
func (r *results) measureParts(ctx context.Context, g *gate.Gate, e *framework.Environment, selected []part) error {
	var errs []error
	settings := *r
	for _, p := range selected {
		repeated := false
		errs = append(errs, g.Part(ctx, p.name, func() error {
			run := settings
			err := p.measure(ctx, e, p.options, &run)
			if repeated {
				r.Repeats = append(r.Repeats, run)
			} else {
				r.add(run)
			}
			repeated = true
			return errors.Join(err, run.judge(g))
		}))
	}
	return errors.Join(errs...)
}

func operationTurns(ctx context.Context, e *framework.Environment, o options, r *results) error {
	return withEarlyWriteback(kernelVM, func() error { return takeTurns(ctx, e, o, r) })
}

func restTurn(ctx context.Context, e *framework.Environment, o options, r *results) error {
	say("%d clusters of one member and %d of three are created, and watched at rest for %s", o.single, o.triple, o.rest)
	atRest, err := measureRest(ctx, e, o)
	if err == nil {
		r.Rest = &atRest
	}
	return err
}

func issueTurn(_ context.Context, _ *framework.Environment, o options, r *results) error {
	costs, err := measureIssue(o)
	if err == nil {
		r.Issuing = &costs
	}
	return err
}
