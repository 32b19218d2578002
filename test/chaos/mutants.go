package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/test/chaos/judge"
	"github.com/quorate/quorate/test/chaos/scenario"
)

// mutant is an operator with a deliberate bug, a plan in which the bug does harm, and the finding that must follow.
// Without a plan, it meets a disaster.
type mutant struct {
	name      string
	plan      scenario.Plan
	finding   judge.Kind
	mutations []mutation
}

func mutants() []mutant {
	return []mutant{
		{"no-fsync", scenario.PowerLoss(), judge.Lost, []mutation{{
			"internal/cluster/resources/member/flags.go", `{always(flagLogOutputs),`,
			`{always("unsafe-no-fsync"), fixed("true")}, {always(flagLogOutputs),`,
		}}},
		{"no-quorum-check", scenario.RiskyRestart(), judge.Quorum, []mutation{
			{"internal/cluster/quorum/quorum.go", "v.Voters > 0 && v.Healthy >= v.Required", "v.Voters > 0"},
			// A restart also waits for all other members, which prevents the same harm.
			{"internal/operator/plan/procedures/restart.go", "if other.ID != m.ID && !takesClients(other)",
				"if false"},
		}},
		{"no-archive", scenario.Plan{}, judge.Lost, []mutation{{
			"internal/operator/plan/facts/quorumloss/choice.go", "slices.Insert(all, at, a)", "append(all, a)",
		}}},
		{"no-seal", scenario.Amnesia(), judge.Lost, []mutation{{
			"internal/cluster/resources/member/flags.go", `fixed("$(" + envInitialCluster + ")")},
		{always("initial-cluster-state"), fixed("$(" + envInitialClusterState + ")")},`,
			`func(r rendering) string { return r.start.InitialCluster }},`,
		}}},
	}
}

// runMutants runs the named mutants, or all. It fails if the verdict lets one pass.
func (r *runner) runMutants(ctx context.Context, names []string) error {
	chosen := slices.DeleteFunc(mutants(), func(m mutant) bool {
		return len(names) > 0 && !slices.Contains(names, m.name)
	})
	if len(chosen) < len(names) {
		return fmt.Errorf("not all of %q are mutants: test/chaos/mutants.go has their names", names)
	}
	pod, err := r.env.OperatorPod(ctx)
	if err != nil {
		return err
	}
	for _, m := range chosen {
		err = errors.Join(err, r.runMutant(ctx, m))
	}
	return errors.Join(err, r.switchOperator(context.WithoutCancel(ctx), pod.Spec.Containers[0].Image))
}

func (r *runner) runMutant(ctx context.Context, m mutant) error {
	m.plan.Name = "mutant-" + m.name
	fmt.Fprintf(r.out, "\nBuilding an operator with the bug %s. The verdict must say %s.\n", m.name, m.finding)
	image := "quorate.dev/quorate:" + m.plan.Name
	if err := r.loadMutant(ctx, image, m.mutations); err != nil {
		return err
	}
	if err := r.switchOperator(ctx, image); err != nil {
		return err
	}
	if len(m.plan.Steps) == 0 {
		return r.losesWrites(ctx, m)
	}
	_, v, err := r.runScenario(ctx, m.plan)
	if err != nil {
		return err
	}
	if v.Has(judge.Crash) {
		return fmt.Errorf("the mutant %s crashed", m.name)
	}
	if !v.Has(m.finding) {
		return fmt.Errorf("the mutant %s was not caught: there is no finding %s", m.name, m.finding)
	}
	fmt.Fprintf(r.out, "The mutant %s was caught.\n", m.name)
	return nil
}
