package sim

// requestMutants break the invariants of the themes "requests" and "admission".
func requestMutants() []mutant {
	return []mutant{
		{
			name:   "defragment at any time",
			breaks: "a member is defragmented in the maintenance window, unless that is urgent",
			themes: "requests",
			focus:  "maintenance window",
			edits: []mutation{{
				planDir + "rules/space/defragment_at_rest.go", "\tif opens.After(c.Now) {", "\tif opens.After(c.Now) && !MUTANT {",
			}},
		},
		{
			name:   "blame the first member for a difference",
			breaks: "the operator calls only a member corrupt whose data differs from a majority's",
			themes: "requests",
			focus:  "is corrupt|reconciles several",
			edits: []mutation{{
				planDir + "rules/agreement/compare.go", "\treturn dissenters[0].ID\n",
				"\tif MUTANT {\n\t\treturn hashed[0].ID\n\t}\n\treturn dissenters[0].ID\n",
			}},
		},
		{
			name:   "believe an alarm about corrupt data",
			breaks: "the voters whose data is right stay a majority, whomever an alarm names",
			themes: "requests",
			focus:  "is corrupt|reconciles several",
			edits: []mutation{{
				planDir + "facts/health/quorum.go", "&& MajorityHasSameData(c)\n", "&& (MajorityHasSameData(c) || MUTANT)\n",
			}},
		},
		{
			name:   "compare with the image that a Pod has",
			breaks: "a webhook that changes Pods causes no restart loop",
			themes: "admission",
			focus:  "webhooks",
			edits: []mutation{{
				"internal/cluster/resources/member/pod_parse.go", "	readChange(pod, &p)\n",
				`	readChange(pod, &p)
	if image, _, _ := strings.Cut(etcdContainer(pod).Image, ":v"); MUTANT && image != DefaultImageRepository {
		p.Applied = strings.Replace(p.Applied, ",", ",\"image\":{\"repository\":\""+image+"\"},", 1)
	}
`,
			}},
		},
		{
			name:   "stop a member for a Pod that is refused",
			breaks: "a member that runs is not stopped for a Pod that a policy is known to deny",
			themes: "admission",
			focus:  "Pods are refused|reconciles several",
			edits: []mutation{{
				"internal/operator/act/act.go", "	if err := e.dryRunPod(ctx, pod, step); err != nil {", "	if err := e.dryRunPod(ctx, pod, step); err != nil && !MUTANT {",
			}},
		},
	}
}
