package sim

// takeoverMutants break the invariants of the theme "takeover".
func takeoverMutants() []mutant {
	const program, refusals = "internal/etcd/takeover/copier.go", "internal/etcd/takeover/refusals.go"
	list := []mutant{
		{
			name:   "fence whichever cluster answers",
			breaks: "nothing is fenced unless the answering cluster has the ID of the consent",
			focus:  "final copy starts|another cluster replaces",
			edits:  []mutation{{refusals, "a.ClusterID != m.Consent:", "a.ClusterID != m.Consent && !MUTANT:"}},
		},
		{
			name:   "take any consent to a takeover",
			breaks: "nothing is fenced unless the answering cluster has the ID of the consent",
			focus:  "asks for consent|consents to another",
			edits:  []mutation{{planDir + "facts/takeovers/conditions.go", "&& id == trial.ClusterID", "&& (id == trial.ClusterID || MUTANT)"}},
		},
		{
			name:   "take any alarm for our fence",
			breaks: "the copy contains our fence, and no other alarm",
			focus:  "source is fenced|raises an alarm",
			edits:  []mutation{{refusals, "case a == source.Fence(m.Fence):", "case a == source.Fence(m.Fence), MUTANT:"}},
		},
		{
			name:   "keep a copy whose users are outdated",
			breaks: "the copy's revision of users equals the source's after the copy",
			focus:  "is downloaded|users change",
			edits: []mutation{{
				program, "after.AuthRevision == c.AuthRevision", "(after.AuthRevision == c.AuthRevision || MUTANT)",
			}},
		},
		{
			name:   "ignore the last answer of the source",
			breaks: "the last answer of the source showed the fence and the copy's revision",
			focus:  "asks to stop|disarmed by hand, and",
			edits:  []mutation{{planDir + "facts/takeovers/conditions.go", `case changed != "":`, `case changed != "" && !MUTANT:`}},
		},
		{
			name:   "assume that the fence stayed while the operator was down",
			breaks: "a switch loses no acknowledged write",
			focus:  "asks to stop|down past the deadline",
			edits: []mutation{{
				planDir + "rules/takeover/advance.go", "case silent.After(c.PauseDeadline(r)):", "case silent.After(c.PauseDeadline(r)) && !MUTANT:",
			}},
		},
		{
			name:   "take a refused connection for a stopped source",
			breaks: "no new member starts while an old one answers",
			focus:  "asks to stop|down while the source",
			edits: []mutation{{
				planDir + "rules/takeover/advance.go", "case c.Now.Before(silent.Add(drainTime)):", "case c.Now.Before(silent.Add(drainTime)) && !MUTANT:",
			}},
		},
		{
			name:   "start although the source has come back",
			breaks: "no new member starts while an old one answers",
			focus:  "latch is switched|the source is started again",
			edits:  []mutation{{planDir + "rules/takeover/advance.go", "case !c.TakeoverAwaitsFirstMember(r):", "case !c.TakeoverAwaitsFirstMember(r), MUTANT:"}},
		},
		{
			name:   "lift the fence before the Pod is gone",
			breaks: "a fence is lifted only when its takeover is canceled and its Pod is gone",
			focus:  "source is fenced|withdraws the consent$",
			edits: []mutation{
				{planDir + "rules/takeover/advance.go", "case r.SeedPod != nil:", "case r.SeedPod != nil && !MUTANT:"},
				{"internal/operator/observe/source.go", "&& s.r.SeedPod == nil {", "&& (s.r.SeedPod == nil || MUTANT) {"},
			},
		},
		{
			name:   "take the source's ID for proof of its data",
			breaks: "a canceled takeover keeps the only copy of the source's data",
			focus:  "asks to stop|comes back empty",
			edits:  []mutation{{planDir + "rules/takeover/advance.go", "case final && (", "case final && !MUTANT && ("}},
		},
		{
			name:   "restore a trial copy without a bump",
			breaks: "only a fenced copy is restored without a bump",
			edits:  []mutation{{program, "return m.Consent != 0 && slices", "return MUTANT || m.Consent != 0 && slices"}},
		},
		{
			name:   "lift the fence while a member runs",
			breaks: "the source and the cluster never both accept writes",
			edits: []mutation{
				{planDir + "rules/takeover/rollback.go", "case stopMembersForRollBack(w):", "case !MUTANT && stopMembersForRollBack(w):"},
				{"internal/operator/observe/source.go", "&& len(s.c.Pods()) == 0) {", "&& (len(s.c.Pods()) == 0 || MUTANT)) {"},
			},
		},
		{
			name:   "start again after a rollback",
			breaks: "the source and the cluster never both accept writes",
			edits: []mutation{{
				"internal/cluster/state/takeover.go", "(r.Takeover.RolledBack ||", "(r.Takeover.RolledBack && !MUTANT ||",
			}},
		},
		{
			name:   "roll back to a source without its data",
			breaks: "a cluster is given up only for a source that still has its data",
			edits:  []mutation{{planDir + "rules/takeover/rollback.go", "return a.Fenced && a.Revision", "return MUTANT || a.Fenced && a.Revision"}},
		},
		{
			name:   "stop the members before the source responds",
			breaks: "a rollback stops no member until the source has shown that it runs with its data",
			edits:  []mutation{{"internal/cluster/state/takeover.go", "return shown ||", "return MUTANT || shown ||"}},
		},
		{
			name:   "keep quiet about a rollback that hangs",
			breaks: "no cluster accepts writes for at most maxPause, or the status asks for an administrator",
			edits:  []mutation{{planDir + "rules/takeover/rollback.go", "if t.Return == nil ||", "if MUTANT || t.Return == nil ||"}},
		},
		{
			name:   "start after a rollback whose record is lost",
			breaks: "the source and the cluster never both accept writes",
			edits:  []mutation{{planDir + "rules/takeover/rollback.go", "c.AsksRollBack() && c.Formed():", "c.AsksRollBack() && c.Formed() && !MUTANT:"}},
		},
	}
	list = append(list, aliasMutants()...)
	for i := range list {
		list[i].themes = "takeover"
	}
	return list
}
