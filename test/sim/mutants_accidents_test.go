package sim

// accidentMutants break what keeps drains, autoscalers and backup tools from taking data or giving access.
func accidentMutants() []mutant {
	in := func(test, name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, test: test, edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		in("TestOnlyCopy_SurvivesNodeReplacement", "let a drain evict the only copy", "the only copy moves before its node goes",
			planDir+"procedures/pdb.go", "return c.OnlyCopyCanLeave &&", "return !MUTANT && c.OnlyCopyCanLeave &&"),
		in("TestOnlyCopy_HoldsNoDrainForGood", "hold a drain without a limit", "a drain waits for about ten minutes at most",
			planDir+"procedures/pdb.go", "c.OnlyCopyCordonedFor < patience", "(c.OnlyCopyCordonedFor < patience || MUTANT)"),
		in("TestOnlyCopy_SurvivesDrainAfterFailedOne", "let a repeated drain evict at once", "each drain lets a relocation begin",
			planDir+"procedures/pdb.go", "leastDrainPatience)\n", "leastDrainPatience*time.Duration(state.OneIf(!MUTANT)))\n"),
		in("TestOnlyCopy_SurvivesNodeReplacement", "reuse the name under a drain", "a drain sees that the Pod is gone",
			planDir+"rules/scale/scale.go", "c.DrainRetriesWithin; left > 0", "c.DrainRetriesWithin; !MUTANT && left > 0"),
		in("TestHibernation_KeepsNodesOfLocalVolumes", "free the nodes during a pause", "no local volume is left to an autoscaler",
			planDir+"rules/placeholder/placeholder.go", "p.KeepsNode && w.Frozen()", "!MUTANT && p.KeepsNode && w.Frozen()"),
		in("TestRestoredPods_GetNoClientsBehindArchive", "serve behind the archive", "restored Pods do not fork the history",
			planDir+"rules/objects/services.go", "health.MayBeBehindArchive(w.Cluster)", "!MUTANT && health.MayBeBehindArchive(w.Cluster)"),
		in("TestDefaultAuthentication_RestoreWithoutRootUserSecret", "ignore the mark on the CA", "a former tenant gets no full access",
			"controllers/access/tenant_mark.go", "if o.secret == nil &&", "if !MUTANT && o.secret == nil &&"),
	}
}
