package sim

import (
	"fmt"

	"github.com/go-logr/logr"
)

// coverage counts what a schedule reached, so that a rule, a step or a fault that never happens is noticed.
type coverage struct {
	// rules counts the rules that reported something, and proposed those whose step was chosen, by rule name.
	rules, proposed map[string]int
	// steps that were done, by their type.
	steps map[string]int
	// faults and actions that had an effect.
	faults, actions map[string]int
}

func newCoverage() *coverage {
	return &coverage{
		rules: map[string]int{}, proposed: map[string]int{}, steps: map[string]int{}, faults: map[string]int{},
		actions: map[string]int{},
	}
}

// reached has all counts, by names such as "step Compact".
func (c *coverage) reached() map[string]int {
	all := map[string]int{}
	kinds := map[string]map[string]int{"rule": c.rules, "step": c.steps, "fault": c.faults, "action": c.actions}
	for kind, counts := range kinds {
		for name, n := range counts {
			all[kind+" "+name] = n
		}
	}
	return all
}

// journal reads the reconciler's log to learn which rules reported something and what they proposed.
type journal struct{ world *world }

func (j journal) Init(logr.RuntimeInfo)          {}
func (j journal) Enabled(int) bool               { return true }
func (j journal) Error(error, string, ...any)    {}
func (j journal) WithValues(...any) logr.LogSink { return j }
func (j journal) WithName(string) logr.LogSink   { return j }

// Info receives the plan of a reconcile; see etcdcluster.Reconciler.Reconcile.
func (j journal) Info(_ int, message string, values ...any) {
	if message != "Planned" {
		return
	}
	planned := map[string]any{}
	for i := 0; i+1 < len(values); i += 2 {
		planned[fmt.Sprint(values[i])] = values[i+1]
	}
	rules, _ := planned["rules"].([]string)
	for _, name := range rules {
		j.world.seen.rules[name]++
	}
	if rule, _ := planned["rule"].(string); rule != "" {
		j.world.seen.proposed[rule]++
		j.world.log("plans to %v (%s): %v", planned["step"], rule, planned["reason"])
	}
}
