package sim

// cloudMutants break the invariants of the theme "cloud", and those that let a takeover's first member start early.
func cloudMutants() []mutant {
	const (
		replacesNone, asksNot = "ordinary maintenance replaces no member", "ordinary maintenance asks for no action"
		attached              = "a new volume stays attached from the copy to the first member"
		neverBoth             = "no new member serves while an old one answers"
	)
	in := func(theme, name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, themes: theme, edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		in("cloud", "time maintenance like a failure", replacesNone,
			planDir+"facts/nodes/maintenance.go", "|| InMaintenance(c, m) {", "|| InMaintenance(c, m) && !MUTANT {"),
		in("cloud", "time a zone like a node", "a repair gains something",
			planDir+"facts/nodes/maintenance.go", "if (ZoneIsDown(c, m) &&", "if (!MUTANT && ZoneIsDown(c, m) &&"),
		in("cloud", "remove a member without room for another", "a repair gains something",
			planDir+"facts/health/node_loss.go", "if !c.NoRoom ||", "if MUTANT || !c.NoRoom ||"),
		in("cloud", "forget the cordon of a deleted node", replacesNone,
			planDir+"facts/nodes/maintenance.go", "&& m.Volume.NodeDrain.Cordoned)", "&& m.Volume.NodeDrain.Cordoned && !MUTANT)"),
		in("cloud", "pin a member that has stopped", replacesNone,
			planDir+"facts/nodes/maintenance.go", "\tif m.Volume == nil || m.Peer ==", "\tif MUTANT || m.Volume == nil || m.Peer =="),
		in("cloud", "ask for help during maintenance", asksNot,
			"internal/operator/status/problems.go", "if m.Name == p.Member {", "if m.Name == p.Member && !MUTANT {"),
		in("cloud", "give a new member no time for its disk", asksNot,
			planDir+"rules/scale/learner.go", "\tif do != reasons.NoAction {",
			"\tif MUTANT {\n\t\tw.Report(reasons.Wait(v1alpha1.ReasonScalingUp, what).Do(do))\n\t}\n\tif do != reasons.NoAction {"),
		in("cloud", "take a retried resize for a refused one", asksNot,
			planDir+"rules/space/volume_growth.go", "case g.Infeasible,", "case MUTANT, g.Infeasible,"),
		in("cloud", "let the volume of a restore detach", attached,
			planDir+"procedures/seeding/holder.go", `case h == nil && node != ""`, `case !MUTANT && h == nil && node != ""`),
		in("cloud", "let the volume of a takeover detach", attached,
			planDir+"procedures/seeding/holder.go", "|| r.Takeover.Trial != nil)", "|| r.Takeover.Trial != nil && !MUTANT)"),
		in("takeover", "start early without the lock", neverBoth,
			planDir+"procedures/seeding/holder.go", "return stopping && locked", "return stopping && (locked || MUTANT)"),
		in("takeover", "take one stopping member for all", neverBoth,
			planDir+"procedures/seeding/holder.go", "&& len(source.Stopping) == len(source.Answering)",
			"&& (len(source.Stopping) == len(source.Answering) || MUTANT)"),
		in("takeover", "release the lock while the source is stopping", neverBoth,
			planDir+"rules/reseed/reseed.go", "&& seeding.StartsBehindLock(c):", "&& seeding.StartsBehindLock(c) && !MUTANT:"),
	}
}

// poolMutants each change a row of the table of outcomes.
func poolMutants() []mutant {
	const (
		gains, returns = "a repair gains something", "a voter that gets no node returns"
		nodeLoss       = planDir + "facts/health/node_loss.go"
	)
	in := func(outcome, name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, outcome: outcome, edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		in("a node is off for 50; required nodes, local disks | none", "give up a local volume without room", gains,
			nodeLoss, "return !m.Volume.PV.IsZonal() ||", "return (!MUTANT && !m.Volume.PV.IsZonal()) ||"),
		in("a zone is down for 50; required zones | none", "give up a volume in a required zone", gains,
			nodeLoss, "(requiresZone && zoneIsAway(c, m))", "(!MUTANT && requiresZone && zoneIsAway(c, m))"),
		in("separate nodes are required later; on one node | adds only one node", "prove a template that leaves a voter without a node", returns,
			planDir+"facts/templates/canary.go", "if AnyColocated(c) {", "if AnyColocated(c) && !MUTANT {"),
		in("separate nodes are required later; on two nodes | none", "leave a canary pending", returns,
			planDir+"rules/canary/canary.go", "case templates.AnyColocated(c):", "case templates.AnyColocated(c) && !MUTANT:"),
		in("separate nodes are required later; local disks | none", "stop a voter for a node that cannot help", returns,
			planDir+"facts/templates/separation.go", "(!m.Volume.PV.NewNodeHelps ||", "((!m.Volume.PV.NewNodeHelps && !MUTANT) ||"),
	}
}
