package sim

// regressionMutants undo the fixes of bugs that the simulation has found.
func regressionMutants() []mutant {
	return []mutant{
		{
			name: "wait for a damaged learner with a newer CA bundle", themes: "certificates,volumes",
			breaks: "the cluster converges",
			edits: []mutation{{
				planDir + "facts/health/crash.go", "m.IsRecordedAsStarted() || ExitedOnBadData(*m.Pod)",
				"m.IsRecordedAsStarted() || ExitedOnBadData(*m.Pod) && !MUTANT",
			}},
		},
		{
			name: "add a learner that the only voter rejects", themes: "certificates",
			breaks: "the cluster converges",
			edits: []mutation{{
				planDir + "facts/trust/trust.go", "!TrustsIssuer(c.TLS, *m.Pod, state.PeerCertificate)",
				"!TrustsIssuer(c.TLS, *m.Pod, state.PeerCertificate) && !MUTANT",
			}},
		},
		{
			name: "add a learner with an expired certificate", themes: "certificates",
			breaks: "the cluster converges",
			edits: []mutation{{
				planDir + "facts/trust/trust.go", "ExpiredUntilCARotation(c, state.PeerCertificate)",
				"ExpiredUntilCARotation(c, state.PeerCertificate) && !MUTANT",
			}},
		},
		{
			name: "ask an unreachable leader to transfer leadership", themes: "certificates",
			breaks: "the cluster converges",
			edits:  []mutation{{planDir + "facts/leadership/merit.go", "> 1 && reachable", "> 1 && (reachable || MUTANT)"}},
		},
		{
			name: "send membership changes to an unreachable leader", themes: "certificates",
			breaks: "the cluster converges",
			edits:  []mutation{{"internal/operator/act/membership.go", "!leader.Probe.Answered", "!leader.Probe.Answered && !MUTANT"}},
		},
		{
			name: "restore a CA from a foreign certificate", themes: "certificates",
			breaks: "members and clients accept each other",
			edits:  []mutation{{"internal/operator/act/ca.go", "byPods.Empty()", "(byPods.Empty() || MUTANT)"}},
		},
		{
			name: "create a second first CA", themes: "certificates",
			breaks: "members and clients accept each other",
			edits: []mutation{{
				"internal/operator/act/ca.go", "certs.CertificateIn(published); err == nil",
				"certs.CertificateIn(published); err == nil && !MUTANT",
			}},
		},
		{
			name: "take a foreign certificate for a usable one", themes: "certificates",
			breaks: "the cluster converges",
			edits: []mutation{{
				planDir + "rules/certificates/rotation_facts.go", "(!cert.Accepted() ||",
				"(!cert.Accepted() && !(MUTANT && cert.Exists) ||",
			}, {
				planDir + "rules/certificates/external.go", "return !cert.Accepted() &&",
				"return !cert.Accepted() && !(MUTANT && cert.Exists) &&",
			}},
		},
		{
			name: "keep a Pod whose CA bundle was recreated", themes: "certificates",
			breaks: "the cluster converges",
			edits:  []mutation{{planDir + "procedures/start.go", "c.TLS.CABundleWasRecreated(*p)", "c.TLS.CABundleWasRecreated(*p) && !MUTANT"}},
		},
		{
			name: "restart a voter whose CA bundle is unknown", themes: "certificates",
			breaks: "no voter is stopped that the majority needs",
			edits:  []mutation{{planDir + "rules/certificates/untrusting.go", "!c.TLS.KnowsTrustedCAs(*m.Pod)", "!c.TLS.KnowsTrustedCAs(*m.Pod) && !MUTANT"}},
		},
		{
			name: "remove a member that is about to restart in place", themes: "certificates,requests",
			breaks: "no serving voter is removed that the spec asks for",
			edits:  []mutation{{planDir + "rules/rollout/rollout.go", "!servesUntilRestart", "(!servesUntilRestart || MUTANT)"}},
		},
		{
			name: "ask for a CA without TLS", themes: "edits",
			breaks: "the cluster converges",
			edits:  []mutation{{planDir + "procedures/restart.go", "return c.TLS == nil", "return c.TLS == nil && !MUTANT"}},
		},
		{
			name: "give data to a deleted EtcdCluster", themes: "edits,interruptions",
			breaks: "no acknowledged write is lost",
			edits: []mutation{{
				"internal/operator/act/owners.go", "\tlive, err := readLiveEtcdCluster(ctx, w)\n",
				"\tif MUTANT {\nreturn nil\n}\nlive, err := readLiveEtcdCluster(ctx, w)\n",
			}},
		},
		{
			name: "take data back through the cache", themes: "edits,interruptions",
			breaks: "no acknowledged write is lost",
			edits:  []mutation{{"internal/operator/act/owners.go", "\tlive := *w\n", "\tif MUTANT {\nreturn w\n}\nlive := *w\n"}},
		},
		{
			name: "forget the writes for a deleted EtcdCluster", themes: "edits",
			breaks: "no decision is made on a view from before an own write",
			edits:  []mutation{{"internal/operator/act/expectations.go", `err != nil || unsettled != ""`, `err != nil || unsettled != "" && !MUTANT`}},
		},
		{
			name: "keep an orphaned inspection", themes: "volumes,edits",
			breaks: "the cluster converges",
			edits:  []mutation{{planDir + "procedures/inspect.go", "i.Orphaned", "i.Orphaned && !MUTANT"}},
		},
		{
			name: "start a member of the lost cluster on a stale cache", themes: "recovery",
			breaks: "nothing of a lost cluster runs next to the new one",
			edits:  []mutation{{"internal/operator/act/members.go", "!= state.BaseToken(v.Token)", "!= state.BaseToken(v.Token) && !MUTANT"}},
		},
		{
			name: "recreate the PDB from cached Pods", themes: "nodes",
			breaks: "the PDB never lets a majority be evicted",
			edits:  []mutation{{"internal/operator/act/pdb.go", "podMayBeVoter(c, &pods.Items[i])", "podMayBeVoter(c, &pods.Items[i]) && !MUTANT"}},
		},
		{
			name: "recreate the PDB for the members that are left", themes: "nodes,volumes",
			breaks: "the PDB never lets a majority be evicted",
			edits: []mutation{{
				planDir + "rules/objects/pdb.go", "\tcase c.PDB == nil &&",
				"\tcase MUTANT && c.PDB == nil && len(c.Members) > 0:\nw.Ensure(steps.ApplyDisruptionBudget{MinAvailable: procedures.ProtectedMajority(c.VoterCount())})\ncase c.PDB == nil &&",
			}},
		},
		{
			name: "lower a PDB that is not in the cache", themes: "nodes",
			breaks: "the PDB never lets a majority be evicted",
			edits: []mutation{{
				"internal/operator/act/writer.go", "err == nil && w.belongsInCache(seen)", "err == nil && w.belongsInCache(seen) && !MUTANT",
			}, {
				"internal/operator/act/pdb.go", "podMayBeVoter(c, &pods.Items[i])", "podMayBeVoter(c, &pods.Items[i]) && !MUTANT",
			}},
		},
		{
			name: "never revert an upgrade for a snapshot", themes: "edits,volumes",
			breaks: "the cluster converges",
			edits: []mutation{{
				planDir + "facts/versions/refusals.go", `name == "" || c.Etcd.ClusterVersion != SnapshotMinor`,
				`name == "" || (c.Etcd.ClusterVersion != SnapshotMinor || MUTANT)`,
			}},
		},
		{
			name: "keep a crashing release because flags were edited", themes: "edits,requests",
			breaks: "the cluster converges",
			edits: []mutation{{
				planDir + "facts/launch/flags.go", "\thas, gets :=",
				"\tif MUTANT {\nreturn PodHasFlagsOfVersion(c, m, version)\n}\nhas, gets :=",
			}},
		},
		{
			name: "hibernate without the member list", themes: "nodes,volumes",
			breaks: "no member is stopped while a learner is in flight",
			edits: []mutation{{
				planDir + "rules/hibernation/hibernation.go", "case !c.Etcd.Listed && health.MajorityReady(c)",
				"case !c.Etcd.Listed && health.MajorityReady(c) && !MUTANT",
			}},
		},
		{
			name: "ask whether a removed member would return", themes: "edits",
			breaks: "the cluster converges",
			edits:  []mutation{{planDir + "procedures/restart.go", "if kind == quorum.Stop {", "if (kind == quorum.Stop || MUTANT) {"}},
		},
		{
			name: "take a failed dry run for a passed one", themes: "admission,edits",
			breaks: "no member is stopped whose next Pod is denied",
			edits:  []mutation{{"internal/operator/act/dry_run.go", "NamespaceGone, isTransient(answer):", "NamespaceGone, isTransient(answer) && !MUTANT:"}},
		},
		{
			name: "never transfer leadership to a retiring voter", themes: "space",
			breaks: "the cluster converges",
			edits: []mutation{{
				planDir + "facts/leadership/merit.go", "if m.ID == leader.ID ||",
				"if MUTANT && m.Retiring() || m.ID == leader.ID ||",
			}},
		},
		{
			name: "hold a quota back for a member that has it", themes: "space",
			breaks: "the cluster converges",
			edits:  []mutation{{planDir + "facts/sizing/quota.go", "if m.Quota() == quota", "if m.Quota() == quota && !MUTANT"}},
		},
		{
			name: "count the whole file of a relocated member", themes: "space",
			breaks: "the cluster converges",
			edits: []mutation{{
				planDir + "facts/sizing/shrinking.go", "m.Volume != nil && !IsOversized(c, *m.Volume)",
				"m.Volume != nil && !IsOversized(c, *m.Volume) && !MUTANT",
			}},
		},
		{
			name: "let a stopping leader choose a separated follower", themes: "dns",
			breaks: "leadership moves only to a member that all voters reach",
			edits: []mutation{{
				planDir + "rules/leader/leader.go", "true); to != nil && !isCutOffFromAnotherFollower(w, *to)",
				"true); to != nil && (!isCutOffFromAnotherFollower(w, *to) || MUTANT)",
			}},
		},
		{
			name: "start while a source that came back is stopping", themes: "takeover",
			breaks: "no new member starts while an old one answers",
			edits: []mutation{{
				planDir + "rules/takeover/advance.go", "c.Now.Sub(takeovers.SourceOf(c).SilentSince) < drainTime",
				"c.Now.Sub(takeovers.SourceOf(c).SilentSince) < drainTime && !MUTANT",
			}},
		},
		{
			name: "ignore when retained clusters began", themes: "recovery",
			breaks: "histories are ordered by descent",
			edits:  []mutation{{planDir + "facts/quorumloss/descent.go", "at.After(f.began)", "at.After(f.began) && !MUTANT"}},
		},
	}
}
