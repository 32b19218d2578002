package sim

func overlapMutants() []mutant {
	const rules, facts = "internal/operator/plan/canary_rule.go", "internal/operator/plan/canary_facts.go"
	const oneMember, service = "an unproven template reaches at most one member", "a stalled change never becomes an outage"
	const urgent = "a stalled change holds no repair, restore or request"
	of := func(name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, themes: "overlaps", edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		of("give every new Pod the spec", oneMember, "internal/cluster/resources/member/template.go",
			"if !Unproven(c) ||", "if MUTANT || !Unproven(c) ||"),
		of("prove a template that never ran", oneMember, rules,
			"range membersThat(c, runsWell)", "range membersThat(c, func(m state.Member) bool { return runsWell(m) || MUTANT && m.Pod != nil })"),
		of("forget the proven template in a restore", service, "internal/operator/act/recovery.go",
			"l.Template, l.Canaries = old.Template, old.Canaries", "if !MUTANT { l.Template, l.Canaries = old.Template, old.Canaries }"),
		of("keep a canary that the quorum needs", service, rules, "w.withdrawCanaries(withSpec)", "if !MUTANT { w.withdrawCanaries(withSpec) }"),
		of("keep the proven template in an outage", "an edit that ends an outage reaches every member", rules,
			"w.rescue(withProven)", "if !MUTANT { w.rescue(withProven) }"),
		of("put a rollout before a replacement", urgent, facts,
			"func urgentWork(c *state.Cluster) string {", "func urgentWork(c *state.Cluster) string {\nif MUTANT { return \"\" }"),
		of("put a scale-up before a replacement", urgent, "internal/operator/plan/repair_request_rule.go",
			"if len(asked) == 0 ||", "if MUTANT || len(asked) == 0 ||"),
		of("move the leader only when idle", urgent, "internal/operator/plan/leader_rule.go",
			"if leader == nil || !w.stepCanWait() {", "if leader == nil || !w.stepCanWait() || MUTANT && !w.idle() {"),
	}
}
