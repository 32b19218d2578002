package sim

func drainMutants() []mutant {
	const plan = "internal/operator/plan/"
	return []mutant{
		{
			name: "stop a leaving member that the quorum needs", breaks: "no voter is stopped that the majority needs",
			focus: "user scales$|reconciles several",
			edits: []mutation{{plan + "drain_facts.go", "stopped.Allowed", "(MUTANT || stopped.Allowed)"}},
		},
		{
			name: "stop one of four voters before its removal", breaks: "no other order tolerates more failures",
			focus: "user scales$|reconciles several",
			edits: []mutation{{
				plan + "drain_facts.go", "stopped.FailureTolerance() >= removed.FailureTolerance()",
				"(MUTANT || stopped.FailureTolerance() >= removed.FailureTolerance())",
			}},
		},
		{
			name: "restart for every defragmentation", breaks: "one restart an hour for a defragmentation", themes: "space",
			edits: []mutation{{
				plan + "space_defragmentation_rule.go", "case withinBudget(c, m, b):", "case MUTANT || withinBudget(c, m, b):",
			}},
		},
	}
}
