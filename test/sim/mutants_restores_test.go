package sim

// restoreMutants break the invariants of the theme "restores".
func restoreMutants() []mutant {
	return []mutant{
		{
			name:   "take any consent to a restore",
			breaks: "a restore replaces only the cluster that it names",
			themes: "restores",
			edits: []mutation{{
				"internal/operator/plan/restore_rule.go", "case !empty && !restoreHasConsent(c):",
				"case !empty && !restoreHasConsent(c) && !(MUTANT && want.Asked.Replaces != nil):",
			}, {
				"internal/operator/plan/restore_rule.go", "!= nil && !restoreHasConsent(c):",
				"!= nil && !restoreHasConsent(c) && !(MUTANT && !empty):",
			}},
		},
		{
			name:   "go on with a restore that was taken back",
			breaks: "a restore that is taken back before the switch loses no acknowledged write",
			themes: "restores",
			edits: []mutation{{
				"internal/operator/plan/recovery_rule.go", "&& restoreEdited(c, r):",
				"&& restoreEdited(c, r) && !(MUTANT && salvaged(r)):",
			}},
		},
		{
			name:   "restore leased keys that the spec drops",
			breaks: "a restore gives no lock back once the spec says to drop leased keys",
			themes: "restores",
			edits: []mutation{{
				"internal/operator/plan/recovery_rule.go", "!= spec.DropsLeasedKeys() {", "!= spec.DropsLeasedKeys() && !MUTANT {",
			}},
		},
		{
			name:   "repair nothing while a restore waits for its data",
			breaks: "a planned activity never prolongs an outage",
			themes: "restores",
			edits: []mutation{{
				"internal/operator/plan/restore_background_actions.go", "if restorePending(w.c) {", "if restorePending(w.c) && !MUTANT {",
			}},
		},
		{
			name:   "blame an outage on a restore that has no data yet",
			breaks: "a planned activity never hides an outage",
			themes: "restores",
			edits: []mutation{{
				"internal/operator/plan/restore_facts.go", "r.FetchesData() && salvaged(r)",
				"r.FetchesData() && (salvaged(r) || MUTANT)",
			}},
		},
		{
			name:   "stop the members for restored data whose volume is gone",
			breaks: "the members keep running until the restored data is on a volume",
			themes: "restores,volumes",
			edits: []mutation{{
				"internal/cluster/state/recovery.go", `r.Volume.Vanishing() == ""`,
				`(r.Volume.Vanishing() == "" || MUTANT && !r.Volume.Terminating)`,
			}},
		},
		{
			name:   "stop the members before the restored data is there",
			breaks: "the members keep running until the restored data is on a volume",
			themes: "restores",
			edits: []mutation{{
				"internal/operator/plan/recovery_rule.go", "case r.Kind() == state.KindRestore && !salvaged(r):",
				"case r.Kind() == state.KindRestore && !salvaged(r) && !(MUTANT && w.stopOldCluster(r)):",
			}},
		},
	}
}
