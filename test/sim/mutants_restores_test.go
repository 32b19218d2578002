package sim

// restoreMutants break the invariants of the theme "restores".
func restoreMutants() []mutant {
	return []mutant{
		{
			name:   "take any consent to a restore",
			breaks: "a restore replaces only the cluster that it names",
			themes: "restores",
			edits: []mutation{{
				planDir + "rules/restore/restore.go", "case !empty && !restores.IsApproved(c):",
				"case !empty && !restores.IsApproved(c) && !(MUTANT && want.Asked.Replaces != nil):",
			}, {
				planDir + "rules/restore/restore.go", "!= nil && !restores.IsApproved(c):",
				"!= nil && !restores.IsApproved(c) && !(MUTANT && !empty):",
			}},
		},
		{
			name:   "roll back without a choice about leased keys",
			breaks: "a rollback gives no lock back unless the spec says so",
			themes: "restores",
			edits: []mutation{{
				planDir + "facts/restores/restores.go", "&& !NeedsLeasedKeys(c) }", "&& (!NeedsLeasedKeys(c) || MUTANT) }",
			}},
		},
		{
			name:   "go on with a restore that was taken back",
			breaks: "a restore that is taken back before the switch loses no acknowledged write",
			themes: "restores",
			edits: []mutation{{
				planDir + "rules/reseed/reseed.go", "&& restoreSpecChanged(c, r):",
				"&& restoreSpecChanged(c, r) && !(MUTANT && r.HasDataOnNewVolume()):",
			}},
		},
		{
			name:   "restore leased keys that the spec drops",
			breaks: "a restore gives no lock back once the spec says to drop leased keys",
			themes: "restores",
			edits: []mutation{{
				planDir + "rules/reseed/reseed.go", "!= spec.DropsLeasedKeys() {", "!= spec.DropsLeasedKeys() && !MUTANT {",
			}},
		},
		{
			name:   "trust the guess of a backup's minor version",
			breaks: "a release that was only a guess restores no backup of another minor version",
			themes: "restores",
			edits: []mutation{{
				"internal/cluster/resources/jobs/restore_pod.go", "	guess := restorePod(observed, r, func(pod *corev1.PodSpec) {",
				"	guess := restorePod(observed, r, func(pod *corev1.PodSpec) {\nif MUTANT { return }",
			}},
		},
		{
			name:   "repair nothing while a restore waits for its data",
			breaks: "a planned activity never prolongs an outage",
			themes: "restores",
			edits: []mutation{{
				planDir + "procedures/seeding/begin.go", "if restores.Pending(w.Cluster) {", "if restores.Pending(w.Cluster) && !MUTANT {",
			}},
		},
		{
			name:   "blame an outage on a restore that has no data yet",
			breaks: "a planned activity never hides an outage",
			themes: "restores",
			edits: []mutation{{
				planDir + "facts/restores/restores.go", "r.FetchesData() && r.HasDataOnNewVolume()",
				"r.FetchesData() && (r.HasDataOnNewVolume() || MUTANT)",
			}},
		},
		{
			name:   "stop the members for restored data whose volume is gone",
			breaks: "the members keep running until the restored data is on a volume",
			themes: "restores,volumes",
			edits: []mutation{{
				"internal/cluster/state/reseed.go", `r.Volume.WhyUnusable() == ""`,
				`(r.Volume.WhyUnusable() == "" || MUTANT && !r.Volume.Terminating)`,
			}},
		},
		{
			name:   "stop the members before the restored data is there",
			breaks: "the members keep running until the restored data is on a volume",
			themes: "restores",
			edits: []mutation{{
				planDir + "rules/reseed/reseed.go", "case r.Kind() == state.KindRestore && !r.HasDataOnNewVolume():",
				"case r.Kind() == state.KindRestore && !r.HasDataOnNewVolume() && !(MUTANT && stopOldCluster(w, r)):",
			}},
		},
	}
}
