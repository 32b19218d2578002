package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/test/chaos/judge"
	"github.com/quorate/quorate/test/chaos/scenario"
)

// lie is an operator with a deliberate bug, a plan in which the bug does harm, and the finding that must follow.
type lie struct {
	name      string
	plan      scenario.Plan
	finding   judge.Kind
	mutations []mutation
}

func lies() []lie {
	return []lie{
		{"no-fsync", scenario.PowerLoss(), judge.Lost, []mutation{{
			"internal/cluster/resources/flags.go", `{always("log-outputs"),`,
			`{always("unsafe-no-fsync"), fixed("true")}, {always("log-outputs"),`,
		}}},
		{"no-quorum-check", scenario.RiskyRestart(), judge.Quorum, []mutation{
			{"internal/cluster/quorum/quorum.go", "v.Voters > 0 && v.Healthy >= v.Required", "v.Voters > 0"},
			// A restart also waits for all other members, which prevents the same harm.
			{"internal/operator/plan/way_restart.go", "if other.ID != m.ID && (other.Health", "if false && (other.Health"},
		}},
		{"no-seal", scenario.Amnesia(), judge.Lost, []mutation{{
			"internal/cluster/resources/flags.go", `fixed("$(" + envInitialCluster + ")")},
		{always("initial-cluster-state"), fixed("$(" + envInitialClusterState + ")")},`,
			`func(r rendering) string { return r.start.InitialCluster }},`,
		}}},
	}
}

// tellLies runs the named lies, or all. It fails if the verdict lets one pass.
func (r *runner) tellLies(ctx context.Context, names []string) error {
	chosen := slices.DeleteFunc(lies(), func(l lie) bool { return len(names) > 0 && !slices.Contains(names, l.name) })
	if len(chosen) < len(names) {
		return fmt.Errorf("not all of %q are lies: test/chaos/lies.go has their names", names)
	}
	pod, err := r.env.OperatorPod(ctx)
	if err != nil {
		return err
	}
	for _, l := range chosen {
		err = errors.Join(err, r.tell(ctx, l))
	}
	return errors.Join(err, r.switchOperator(context.WithoutCancel(ctx), pod.Spec.Containers[0].Image))
}

func (r *runner) tell(ctx context.Context, l lie) error {
	l.plan.Name = "lie-" + l.name
	fmt.Fprintf(r.out, "\nBuilding an operator with the bug %s. The verdict must say %s.\n", l.name, l.finding)
	image := "quorate.dev/quorate:" + l.plan.Name
	if err := r.loadMutant(ctx, image, l.mutations); err != nil {
		return err
	}
	if err := r.switchOperator(ctx, image); err != nil {
		return err
	}
	_, v, err := r.runScenario(ctx, l.plan)
	if err != nil {
		return err
	}
	if v.Has(judge.Crash) {
		return fmt.Errorf("the operator with the lie %s crashed", l.name)
	}
	if !v.Has(l.finding) {
		return fmt.Errorf("the lie %s was not caught: there is no finding %s", l.name, l.finding)
	}
	fmt.Fprintf(r.out, "The lie %s was caught.\n", l.name)
	return nil
}
