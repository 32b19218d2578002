package sim

// falseAlarmMutants undo fixes of the simulation itself. Each shows that an exception in an invariant, a limit of a fault
// or an action of the simulated user is still needed.
func falseAlarmMutants() []mutant {
	const fair = "the simulation does not blame a correct operator"
	return []mutant{
		{
			name: "replace a volume that has no record yet", themes: "volumes",
			breaks: fair,
			edits:  []mutation{{"test/sim/mishaps.go", `record != "" &&`, `record != "" && !(MUTANT && what == volumeForeign) &&`}},
		},
		{
			name: "start a client before the cluster forms", themes: "certificates",
			breaks: fair,
			edits: []mutation{{
				"test/sim/user.go", "|| u.world.formed == 0", "|| u.world.formed == 0 && !MUTANT",
			}, {
				"test/sim/user.go", "u.world.formed != 0", "(u.world.formed != 0 || MUTANT)",
			}},
		},
		{
			name: "keep a client certificate from before the cluster formed", themes: "certificates",
			breaks: fair,
			edits:  []mutation{{"test/sim/user.go", "u.world.formed != 0", "(u.world.formed != 0 || MUTANT)"}},
		},
		{
			name: "blame an operator for the compaction of another", themes: "space",
			breaks: fair,
			edits:  []mutation{{"test/sim/space_invariants.go", "!o.unaware(other)", "(!o.unaware(other) || MUTANT)"}},
		},
		{
			name: "blame an empty learner after the latch was deleted", themes: "volumes",
			breaks: fair,
			edits:  []mutation{{"test/sim/invariants.go", "len(w.latches) < 2", "(len(w.latches) < 2 || MUTANT)"}},
		},
		{
			name: "blame a deleted PDB for an eviction", themes: "nodes",
			breaks: fair,
			edits:  []mutation{{"test/sim/eviction_invariants.go", "!w.hasPDB(asVoter)", "!w.hasPDB(asVoter) && !MUTANT"}},
		},
		{
			name: "take any patch for an image change", themes: "certificates,edits",
			breaks: fair,
			edits: []mutation{{
				"test/sim/invariants.go", "bytes.Contains(c.patch, []byte(`\"spec\"`))",
				"(bytes.Contains(c.patch, []byte(`\"spec\"`)) || MUTANT)",
			}},
		},
		{
			name: "never defragment by hand", themes: "space",
			breaks: fair,
			edits:  []mutation{{"test/sim/space.go", `asked("defragment by hand")`, `asked("defragment by hand") && !MUTANT`}},
		},
		{
			name: "expect a kept volume to survive its node", themes: "restores,volumes",
			breaks: fair,
			edits:  []mutation{{"test/sim/mishaps.go", "w.discardKeptOn(name)", "if !MUTANT {\nw.discardKeptOn(name)\n}"}},
		},
		{
			name: "never choose the archive of another cluster", themes: "disasters,lost-nodes",
			breaks: fair,
			edits:  []mutation{{"test/sim/recovery_test.go", `asked("choose a source yourself")`, `asked("choose a source yourself") && !MUTANT`}},
		},
		{
			name: "take an ephemeral orphan for deleted", themes: "edits",
			breaks: fair,
			edits: []mutation{{
				"test/sim/mishaps.go", "c.Spec.Storage.Ephemeral != nil {\n\t\ttolerated",
				"c.Spec.Storage.Ephemeral != nil && !MUTANT {\n\t\ttolerated",
			}},
		},
		{
			name: "miss the advice to accept a plan", themes: "tools",
			breaks: fair,
			edits: []mutation{{
				"test/sim/recovery_test.go", `asked("accept the plan in status.quorumLoss")`,
				`asked("accept the plan in status.quorumLoss") && !MUTANT`,
			}},
		},
		{
			name: "count a voter on a restored copy as serving", themes: "dns,tools",
			breaks: fair,
			edits:  []mutation{{"test/sim/dns.go", "w.onRebound(pod)", "w.onRebound(pod) && !MUTANT"}},
		},
		{
			name: "never choose among retained volumes with a lost link", themes: "recovery",
			breaks: fair,
			edits:  []mutation{{"test/sim/recovery_sources_test.go", "(d.lost", "(d.lost && !MUTANT"}},
		},
	}
}
