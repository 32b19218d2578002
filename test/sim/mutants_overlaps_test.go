package sim

func overlapMutants() []mutant {
	const oneMember, service = "an unproven template reaches at most one member", "a stalled change never becomes an outage"
	const urgent = "a stalled change holds no repair, restore or request"
	of := func(name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, themes: "overlaps", edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		of("give every new Pod the spec", oneMember, "internal/cluster/resources/member/template.go",
			"if !Unproven(c) ||", "if MUTANT || !Unproven(c) ||"),
		of("prove a template that never ran", oneMember, planDir+"rules/canary/canary.go",
			"range c.MembersWith(isHealthyAndReady)", "range c.MembersWith(func(m state.Member) bool { return isHealthyAndReady(m) || MUTANT && m.Pod != nil })"),
		of("forget the proven template in a restore", service, "internal/operator/act/reseed.go",
			"l.Template, l.Canaries = old.Template, old.Canaries", "if !MUTANT { l.Template, l.Canaries = old.Template, old.Canaries }"),
		of("keep a canary that the quorum needs", service, planDir+"rules/canary/canary.go", "revertFailedCanaries(w, withSpec)", "if !MUTANT { revertFailedCanaries(w, withSpec) }"),
		of("keep the proven template in an outage", "an edit that ends an outage reaches every member", planDir+"rules/canary/canary.go",
			"; !slices.Equal(canaries.Members, members) {", "; !slices.Equal(canaries.Members, members) && !(MUTANT && rescued) {"),
		of("put a rollout before a replacement", urgent, planDir+"facts/templates/canary.go",
			"func WorkBlockingRollout(c *state.Cluster) string {", `func WorkBlockingRollout(c *state.Cluster) string {
if MUTANT { return "" }`),
		of("put a scale-up before a replacement", urgent, planDir+"rules/repair/request.go",
			"if len(asked) == 0 ||", "if MUTANT || len(asked) == 0 ||"),
		of("move the leader only when idle", urgent, planDir+"rules/leader/leader.go",
			"if leader == nil || !canPostponeProposedStep(w) {", "if leader == nil || !canPostponeProposedStep(w) || MUTANT && !w.Idle() {"),
	}
}
