package sim

// statusMutants make the status misleading.
func statusMutants() []mutant {
	const pulls = "cannot be pulled|edits the version|edits the template|reconciles several"
	return []mutant{
		{
			name:   "name the image of the container status",
			breaks: "a failing pull is reported with the image that the Pod asks for",
			focus:  pulls,
			edits: []mutation{{
				"internal/cluster/reasons/image.go", `c.Name == s.Name && c.Image != ""`, `c.Name == s.Name && c.Image != "" && !MUTANT`,
			}},
		},
		{
			name:   "call a failing pull a crash",
			breaks: "a failing pull is never reported as a crash",
			focus:  pulls,
			edits: []mutation{{
				"internal/cluster/reasons/image.go", "if ranAnother(s, image) {", "if ranAnother(s, image) && !MUTANT {",
			}},
		},
		{
			name:   "forget a cause between two pulls",
			breaks: "a cause stays in the status until it is gone",
			focus:  pulls,
			edits: []mutation{{
				"internal/cluster/state/problem.go", "if m.mayStillHaveProblem(w) {", "if m.mayStillHaveProblem(w) && !MUTANT {",
			}},
		},
		{
			name:   "shorten the advice with the cause",
			breaks: "our own advice is never truncated",
			focus:  pulls,
			edits: []mutation{{
				"internal/cluster/reasons/waits.go", "	cond.Message = Summary(waits, maxSummary)\n",
				"	cond.Message = Summary(waits, maxSummary)\n	if MUTANT {\n		cond.Message = Shorten(cond.Message, 90)\n	}\n",
			}},
		},
		{
			name:   "call a member that needs help a planned restart",
			breaks: "the status does not reassure next to something to do",
			focus:  pulls,
			edits: []mutation{{
				"internal/operator/status/conditions.go", "|| needsAction(m, waits))", "|| needsAction(m, waits) && !MUTANT)",
			}},
		},
		{
			name:   "keep quiet about the deadline for clients",
			breaks: "a deadline for clients is an action",
			themes: "certificates",
			focus:  "CAs are rotated",
			edits: []mutation{{
				"internal/operator/status/problems.go", `if d.ClientsMustLoad == "" {`, `if d.ClientsMustLoad == "" || MUTANT {`,
			}},
		},
	}
}
