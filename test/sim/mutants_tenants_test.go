package sim

// tenantMutants break the invariants of the theme "tenants".
func tenantMutants() []mutant {
	const (
		more      = "no credential opens more than the specs permit"
		less      = "an application never loses a permission that both specs still grant"
		effective = "internal/cluster/permissions/effective.go"
		changes   = "internal/cluster/permissions/changes.go"
		decide    = "controllers/access/decide.go"
		watches   = "controllers/access/watches.go"
	)
	list := []mutant{
		{name: "give a user all that it requests", breaks: more, edits: []mutation{{
			effective, "if a.covers(r) {", "if a.covers(r) || MUTANT && r.isPrefix() {",
		}}},
		{name: "never revoke a prefix", breaks: more, edits: []mutation{{
			changes, "case i < 0:", "case i < 0 && MUTANT:\n\t\tcase i < 0:",
		}}},
		{name: "admit tenants on a release with a bypass", breaks: more, edits: []mutation{{
			effective, "|| BypassIn(c) != nil)", "|| BypassIn(c) != nil && !MUTANT)",
		}}},
		{name: "renew a tenant's certificate without authentication", breaks: more, focus: "applies|rotated", edits: []mutation{{
			decide, "!wanted.All && !enforced) {", "!wanted.All && !enforced && !MUTANT) {",
		}, {
			decide, "if !wanted.All {", "if !wanted.All && !MUTANT {",
		}}},
		{name: "disable authentication before a rotation", breaks: more, focus: "switches|deletes|removes", edits: []mutation{{
			"controllers/access/problems.go", "case !o.membersTrustAnyCA(record.TenantCAs):", "case !o.membersTrustAnyCA(record.TenantCAs) || MUTANT:",
		}}},
		{name: "forget users that were withdrawn without authentication", breaks: more, focus: "switches|deletes|removes", edits: []mutation{{
			"controllers/access/record.go", "cas = append(cas, w.CAs...)", "if !MUTANT {\ncas = append(cas, w.CAs...)\n}",
		}}},
		{name: "restore data without authentication", breaks: more, focus: "restored", edits: []mutation{{
			"internal/cluster/resources/jobs/root_user.go", "if !permissions.WantsAuthentication(c) && !enabled {",
			"if !permissions.WantsAuthentication(c) && !enabled || MUTANT {",
		}}},
		{name: "switch to restored data with outdated authentication", breaks: more, focus: "while a restore", edits: []mutation{{
			planDir + "rules/reseed/reseed.go", "restores.HasOutdatedAuthentication(c, r):",
			"restores.HasOutdatedAuthentication(c, r) && !MUTANT:",
		}}},
		{name: "turn the default off with the last entry", breaks: more, focus: "default|removes", edits: []mutation{{
			decide, "if d.problem.Message == \"\" {", "if d.problem.Message == \"\" || MUTANT && permissions.AuthenticationUnset(o.cluster) {",
		}}},
		{name: "forget the watches of a withdrawn user", breaks: "no watch outlasts its access without a notice", edits: []mutation{{
			watches, "if !isBack &&", "if !isBack && !MUTANT &&",
		}}},
		{name: "end watches twice in a day", breaks: "ending watches restarts a member once a day at most", edits: []mutation{{
			watches, "w.Started = o.now.UTC()", "if !MUTANT {\nw.Started = o.now.UTC()\n}",
		}}},
		{name: "restart a single member to end watches", breaks: "withdrawing access causes no outage", edits: []mutation{{
			planDir + "rules/authentication/watches.go", "c.VoterCount() > 1 &&", "(c.VoterCount() > 1 || MUTANT) &&",
		}}},
		{name: "give nothing to a user that requests too much", breaks: less, edits: []mutation{{
			effective, "} else if u.All || r.isPrefix() {", "} else if (u.All || r.isPrefix()) && !MUTANT {",
		}}},
		{name: "revoke before granting", breaks: less, edits: []mutation{{
			changes, "s.roleChanges(u), s.narrowedRanges(u))", "s.roleChanges(u), s.narrowedRanges(u))\nif MUTANT {\n" +
				"list = slices.Concat(s.narrowedRanges(u), s.rangeChanges(u), s.userChanges(u, passwords[u.Name]), s.roleChanges(u))\n}",
		}}},
		{name: "narrow a prefix before the one below it is granted", breaks: less, focus: "applies", edits: []mutation{{
			changes, "r.sameKeys); i >= 0 {", "r.sameKeys); i >= 0 && !MUTANT {",
		}}},
		{name: "create running tenants after the switch", breaks: less, focus: "applies|switches", edits: []mutation{{
			decide, "return !u.All && waits[u.Name]", "return !u.All && (waits[u.Name] || MUTANT && !o.store.Owns(u.Name))",
		}}},
		{name: "leave a partly permitted user out of a rotation", breaks: less, focus: "cannot be written|rotated|allows", edits: []mutation{{
			"controllers/etcduser/rotation.go", "|| (!has.All && !enforced) {", "|| (!has.All && !enforced) || MUTANT && permissions.Refuse(c, u) != nil {",
		}}},
		{name: "forget a partly permitted user in a restore", breaks: less, focus: "restored|allows", edits: []mutation{{
			decide, "wanted.Password = o.password(u)", "if MUTANT && o.store != nil && !o.store.Owns(wanted.Name) && " +
				"u.Status.Issuer != nil && o.store.Enabled && permissions.Refuse(o.cluster, u) != nil {\nreturn permissions.User{}\n}\n" +
				"wanted.Password = o.password(u)",
		}}},
	}
	for i := range list {
		list[i].themes = "tenants"
	}
	return list
}
