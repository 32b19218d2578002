package sim

const sparesVoters = "no member or placeholder preempts a voter for lack of room that the operator can see"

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
			planDir+"facts/health/room.go", "case !isVolumeWorthKeeping(c, m):", "case MUTANT, !isVolumeWorthKeeping(c, m):"),
		in("separation", "keep a placeholder that is no longer needed", "no placeholder outlives its purpose",
			planDir+"rules/placeholder/placeholder.go", "if !isWanted &&", "if !MUTANT && !isWanted &&"),
		in("separation", "give a member without room a higher class", sparesVoters,
			"internal/cluster/resources/member/pod_priority.go", "if !OutranksWithoutRoom(", "if MUTANT || !OutranksWithoutRoom("),
		in("separation", "judge a PriorityClass by its name", sparesVoters,
			"internal/operator/act/priority.go", "case !member.PriorityMatters(c):", "case MUTANT, !member.PriorityMatters(c):"),
		in("separation", "resize next to a lower voter", "no resize evicts a voter",
			"internal/operator/act/resize_hold.go", `if voter == "" {`, `if MUTANT || voter == "" {`),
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
			planDir+"rules/reseed/reseed.go", "&& seeding.MayStartWithDatabaseLocked(c):", "&& seeding.MayStartWithDatabaseLocked(c) && !MUTANT:"),
	}
}

// poolMutants each change a row of the table of outcomes.
func poolMutants() []mutant {
	const (
		gains, apart = "a repair gains something", "no voter is stopped for required separation until all have a node"
		preempts     = "a placeholder preempts where the member would, and nowhere else"
		room         = planDir + "facts/health/room.go"
	)
	in := func(outcome, name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, outcome: outcome, edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		in("a node is off for 50, another from 45; required nodes | none", "give up a volume after a wait without room", gains,
			room, "cannotStart && !removals", "!MUTANT && cannotStart && !removals"),
		in("a node is off for 50, and a full one is added at 25; required nodes | none", "take a new node for room", gains,
			room, "return !c.PlaceholderReservesNode(p)", "return !c.PlaceholderReservesNode(p) && (c.NoRoom || !MUTANT)"),
		in("a node is off for 50; default placement, a quota of three PVCs | none", "remove a member without a dry run", gains,
			planDir+"rules/repair/replace.go", "if l.MayReturn {", "if l.MayReturn && !MUTANT {"),
		in("a node hangs; required nodes, a quota of three Pods | at its minimum", "count the dead Pod against its successor", "repairs work under an exact Pod quota",
			"internal/operator/act/admission.go", "answer == dryrun.OverQuota && isPod", "answer == dryrun.OverQuota && isPod && !MUTANT"),
		in("zone a is down, c from 45; five, required nodes | none", "keep two dead voters of five", "a removal that raises the failure tolerance needs no room",
			room, "return isDue(m) &&", "return !MUTANT && isDue(m) &&"),
		in("a node hangs; required nodes, local disks | at its minimum", "ask for a node to give up a local volume", gains,
			room, "return m.Volume.PV.IsZonal() &&", "return (MUTANT || m.Volume.PV.IsZonal()) &&"),
		in("a node is off for 50; required nodes, hand-made volumes without a class | at its minimum", "expect a provisioner for a volume without a class", gains,
			"internal/operator/observe/replacement.go", `|| c.NewVolumeClass() == ""`, `|| !MUTANT && c.NewVolumeClass() == ""`),
		in("zone a is down until 50, b from 45; five, required zones | at its minimum", "give up a volume in a required zone", gains,
			room, "c.NoRoom && requiresSeparateZones(c)", "!MUTANT && c.NoRoom && requiresSeparateZones(c)"),
		in("a node hangs, another member is evicted at 25; five, required nodes | none", "let a placeholder take the room of a voter", "a restarting voter gets its room back",
			planDir+"rules/placeholder/placeholder.go", "&& !isVoterRestarting(w)", "&& (MUTANT || !isVoterRestarting(w))"),
		in("a node hangs, and a full one is added at 3; required zones, a PriorityClass | none", "keep a replacement's placeholder from preempting", preempts,
			planDir+"rules/placeholder/placeholder.go", "preempts := health.", "preempts := !MUTANT && health."),
		in("separate nodes are required later; a full node is added at 30, a PriorityClass | none", "keep a rollout's placeholder from preempting", preempts,
			planDir+"rules/placeholder/placeholder.go", "preempts := !slices.", "preempts := !MUTANT && !slices."),
		in("a node hangs; required zones, a negative class | at its minimum", "let a placeholder outrank a voter", sparesVoters,
			"internal/operator/act/placeholder.go", "if r.Preempts && r.HasRoom {", "if MUTANT || r.Preempts && r.HasRoom {"),
		in("a node is off for 50, another from 45; required nodes, a spare node under pressure | none", "take a node under pressure for room", gains,
			"internal/cluster/scheduling/scheduling.go", "!n.State.UnderPressure", "(MUTANT || !n.State.UnderPressure)"),
		in("zones are required later; in one zone, and members are replaced as advised | at its minimum", "prove a template that leaves a voter without a node", apart,
			planDir+"facts/templates/canary.go", "if newSpreadMayStrandVoter(c) {", "if newSpreadMayStrandVoter(c) && !MUTANT {"),
		in("separate nodes are required later; local disks | none", "stop a voter that has no node", apart,
			planDir+"facts/templates/canary.go", "|| AnyColocated(c)", "|| AnyColocated(c) && !MUTANT"),
		in("separate nodes are required later; on two nodes | none", "stop a voter although a placeholder can ask", apart,
			planDir+"rules/canary/attempt.go", `|| c.PlaceholderRefusal == ""`, `|| !MUTANT && c.PlaceholderRefusal == ""`),
		in("a spread is added while a node is cordoned for 60; a quota of three Pods | none", "make an attempt without a way back", apart,
			planDir+"facts/templates/separation.go", "&& c.Nodes[m.NodeName()].TakesPods()", "&& (MUTANT || c.Nodes[m.NodeName()].TakesPods())"),
		in("separate nodes are required later; a quota of three Pods, an edit at 30 | none", "repeat an attempt after every edit", apart,
			planDir+"rules/canary/attempt.go", "|| c.Latch.Canaries.NoNodeFor ==", "|| !MUTANT && c.Latch.Canaries.NoNodeFor =="),
		in("five become three while a zone is down for 40, and restart; required zones | none", "restart a voter that a scale-down has left skewed",
			"a restarting voter gets its room back", planDir+"facts/templates/resources.go", "case m.IsBlockedByMaxSkew():", "case m.IsBlockedByMaxSkew() && !MUTANT:"),
		in("five become three while a zone is down for 40, and lose a Pod; required zones | none", "remove the learner that a skewed voter needs",
			"a restarting voter gets its room back", planDir+"rules/scale/move_back.go", "return m.IsBlockedByMaxSkew() ||", "return !MUTANT && m.IsBlockedByMaxSkew() ||"),
		in("zones are required later; in one zone, whose node is tainted from 5 to 20 | none", "let a taint release a held rollout", apart,
			"internal/cluster/scheduling/separation.go", "if n.Name == name {", "if n.Name == name && !MUTANT {"),
	}
}
