package sim

// productionMutants do harm only under production's conditions. Each changes a row of the table of outcomes.
func productionMutants() []mutant {
	const keepsPlace = "a restart that no one asked for keeps the member's place"
	const gate, risks = planDir + "procedures/unasked.go", "internal/operator/act/restart_risks.go"
	in := func(outcome, name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, outcome: outcome, edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		in("a node is off for 3, and another is drained after 20 s | none", "trust a dead member's readiness", "no eviction breaks the quorum",
			planDir+"procedures/pdb.go", "return traffic.IsSilent(c, m)", "return !MUTANT && traffic.IsSilent(c, m)"),
		in("a member hangs; a Pod waits for its node, local disks | none", "give a member's room to a waiting Pod", keepsPlace,
			risks, "case taken:", "case taken && !MUTANT:"),
		in("keys are deleted; over the quota | none", "restart a member over its quota", keepsPlace,
			risks, "case reasons.StaysOverQuota(err):", "case reasons.StaysOverQuota(err) && !MUTANT:"),
		in("a user is deleted; a tainted node, local disks | none", "restart a member on a closed node", keepsPlace,
			gate, "case known && (", "case !MUTANT && known && ("),
	}
}
