package sim

// claimMutants make a claim of the status untrue.
func claimMutants() []mutant {
	const statusDir = "internal/operator/status/"
	in := func(theme, name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, themes: theme, edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		in("nodes", "call every paused cluster ready", "Ready means that all voters serve",
			statusDir+"conditions.go", "&& readyUnlessPaused(c):", "&& (readyUnlessPaused(c) || MUTANT):"),
		in("tenants", "be ready before access is withdrawn", "Ready means that spec.access is applied",
			"controllers/access/ledger.go", "e.Outdated = !e.matchesAccessSpec(c)", "e.Outdated = !e.matchesAccessSpec(c) && !MUTANT"),
		in("admission", "take a member that answers for a quorum", "Available means that a majority serves",
			statusDir+"conditions.go", "\tcase c.Etcd.Serving:\n", "\tcase c.Etcd.Serving, MUTANT && c.Formed() && c.VoterCount() > 1:\n"),
		in("admission", "count every voter as healthy", "status.quorum counts only voters that serve",
			statusDir+"status.go", "\ts.ReadyReplicas = ", "\tif MUTANT {\n\t\tv.Healthy = v.Voters\n\t}\n\ts.ReadyReplicas = "),
		in("admission", "expect a refused voter back forever", "a voter without a Pod is Degraded after two minutes",
			statusDir+"returns.go", "case p == nil && !m.NoPodSince", "case !MUTANT && p == nil && !m.NoPodSince"),
		in("edits", "call a planned restart a failure", "a planned operation is not Degraded",
			statusDir+"returns.go", "\tcase p.Terminating:\n", "\tcase MUTANT:\n\t\treturn false\n\tcase p.Terminating:\n"),
		in("volumes", "call a repair scaling", "a repair is not called scaling",
			statusDir+"operation.go", "case voterMissing(c) &&", "case !MUTANT && voterMissing(c) &&"),
		in("admission", "hide an outage behind its cause", "an outage looks like one",
			statusDir+"conditions.go", "case readyShouldShowQuorumLost(isReady, isAvailable):", "case readyShouldShowQuorumLost(isReady, isAvailable) && !MUTANT:"),
	}
}
