package sim

// cloudMutants break the invariants of the theme "cloud", and those that let a takeover's first member start early.
func cloudMutants() []mutant {
	const (
		plan                  = "internal/operator/plan/"
		nodes, holder         = plan + "node_maintenance_facts.go", plan + "recovery_holder_facts.go"
		replacesNone, asksNot = "ordinary maintenance replaces no member", "ordinary maintenance asks for no action"
		attached              = "a new volume stays attached from the copy to the first member"
		neverBoth             = "no new member serves while an old one answers"
	)
	in := func(theme, name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, themes: theme, edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		in("cloud", "time maintenance like a failure", replacesNone,
			nodes, "	if inMaintenance(c, m) {", "	if inMaintenance(c, m) && !MUTANT {"),
		in("cloud", "forget the cordon of a deleted node", replacesNone,
			nodes, "&& m.Volume.Drain.Cordoned)", "&& m.Volume.Drain.Cordoned && !MUTANT)"),
		in("cloud", "pin a member that has stopped", replacesNone,
			nodes, "	if m.Volume == nil || m.Peer ==", "	if MUTANT || m.Volume == nil || m.Peer =="),
		in("cloud", "ask for help during maintenance", asksNot,
			"internal/operator/status/problems.go", "if m.Name == p.Member {", "if m.Name == p.Member && !MUTANT {"),
		in("cloud", "give a new member no time for its disk", asksNot,
			plan+"scale_learner_rule.go", `	if do != reasons.NoAction {`,
			"	if MUTANT {\n		w.report(reasons.Wait(v1alpha1.ReasonScalingUp, what).Do(do))\n	}\n	if do != reasons.NoAction {"),
		in("cloud", "take a retried resize for a refused one", asksNot,
			plan+"space_volume_growth_rule.go", "case g.Infeasible,", "case MUTANT, g.Infeasible,"),
		in("cloud", "let the volume of a restore detach", attached,
			plan+"recovery_holder_actions.go", `case h == nil && node != ""`, `case !MUTANT && h == nil && node != ""`),
		in("cloud", "let the volume of a takeover detach", attached,
			holder, "|| r.Takeover.Trial != nil)", "|| r.Takeover.Trial != nil && !MUTANT)"),
		in("takeover", "start early without the lock", neverBoth,
			holder, "return stopping && locked", "return stopping && (locked || MUTANT)"),
		in("takeover", "take one stopping member for all", neverBoth,
			holder, "&& len(source.Stopping) == len(source.Answering)",
			"&& (len(source.Stopping) == len(source.Answering) || MUTANT)"),
		in("takeover", "release the lock while the source is stopping", neverBoth,
			plan+"takeover_actions.go", "	case startsBehindLock(c):\n		return true", "	case startsBehindLock(c):\n		return !MUTANT"),
	}
}
