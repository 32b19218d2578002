package sim

// worldMutants break what protects the data against versions, full databases and recoveries.
func worldMutants() []mutant {
	return []mutant{
		{
			name:   "take up any version during the bootstrap",
			breaks: "until a quorum was seen all members run one minor",
			focus:  "edits the version|fault|reconciles$|killed",
			edits: []mutation{{
				"internal/operator/plan/version_facts.go", "	if ran == \"\" ||", "	if MUTANT || ran == \"\" ||",
			}},
		},
		{
			name:   "upgrade without a snapshot",
			breaks: "etcd 3.7 never starts on a log of 3.5",
			focus:  "upgrades by a minor",
			edits: []mutation{{
				"internal/operator/plan/version_facts.go", "	for _, m := range c.Members {\n\t\tif !slices.Contains(c.Latch.Snapshots",
				"	for _, m := range c.Members {\n\t\tif !MUTANT && !slices.Contains(c.Latch.Snapshots",
			}},
		},
		{
			name:   "disarm at once",
			breaks: "an alarm is disarmed only when every member has room to spare",
			focus:  "fills",
			edits: []mutation{{
				"internal/operator/plan/space_nospace_rule.go", "	if len(above) == 0 {\n\t\tw.disarm(raised)", "	if len(above) == 0 || MUTANT {\n\t\tw.disarm(raised)",
			}},
		},
		{
			name:   "compact without permission",
			breaks: "history is dropped only where the spec permits it",
			focus:  "fills",
			edits: []mutation{{
				"internal/cluster/state/space.go", "|| c.AutoCompactionPending()\n", "|| c.AutoCompactionPending() || MUTANT\n",
			}},
		},
		{
			name:   "defragment the leader",
			breaks: "a member is defragmented only after it has handed over",
			focus:  "fills|deletes data",
			edits: []mutation{{
				"internal/operator/plan/space_defragmentation_actions.go", "	if w.c.Etcd.Leader == m.ID && w.c.VoterCount() > 1 {",
				"	if w.c.Etcd.Leader == m.ID && w.c.VoterCount() > 1 && !MUTANT {",
			}},
		},
		{
			name:   "raise the quota ahead of the volumes",
			breaks: "a quota is never above what the volume can hold",
			focus:  "size of the volumes|volumes can be expanded",
			edits: []mutation{{
				"internal/operator/plan/space_volume_facts.go", "		if usable := m.Volume.Usable(); smallest == 0 || usable < smallest {",
				"		usable := m.Volume.Usable()\n\t\tif MUTANT {\n\t\t\tusable = m.Volume.Request\n\t\t}\n\t\tif smallest == 0 || usable < smallest {",
			}},
		},
		{
			name:   "recover without consent",
			breaks: "nothing is done about a lost quorum before the user agrees to exactly that",
			themes: "recovery",
			edits: []mutation{{
				"internal/operator/plan/recovery_choice_facts.go", "&& chosen.ID == id {", `&& (chosen.ID == id || MUTANT && id != "") {`,
			}, {
				"internal/operator/plan/recovery_quorum_loss_rule.go", "consent.ConfirmMissing)) > 0:", "consent.ConfirmMissing)) > 0 && !MUTANT:",
			}},
		},
		{
			name:   "start the new cluster beside the lost one",
			breaks: "nothing of a lost cluster runs when its data is salvaged, or beside the new cluster",
			themes: "recovery",
			edits: []mutation{{
				"internal/operator/plan/recovery_rule.go", "\tcase w.stopOldCluster(r):", "\tcase !MUTANT && w.stopOldCluster(r):",
			}},
		},
		{
			name:   "take a node for off that is merely not ready",
			breaks: "a recovery begins only when no missing member can run any more",
			themes: "lost-nodes",
			edits: []mutation{{
				"internal/operator/plan/node_facts.go", "(!exists || n.OutOfService)", "(!exists || n.OutOfService || MUTANT && !n.Ready)",
			}},
		},
		{
			name:   "recover although a missing member is back",
			breaks: "no other cluster takes the place of one whose missing member is back",
			themes: "lost-nodes",
			edits: []mutation{{
				"internal/operator/plan/recovery_rule.go", `if why := contradiction(c, r); why != "" {`,
				`if why := contradiction(c, r); why != "" && !MUTANT {`,
			}},
		},
	}
}
