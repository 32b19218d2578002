package sim

// spreadMutants break what keeps a majority off one node. Each changes a row of the table of outcomes.
func spreadMutants() []mutant {
	const (
		starts, apart = "the default spread keeps no member from starting", "no autoscaler packs a majority"
		proven        = "a member is moved only if the move can succeed"
		label, move   = planDir + "rules/placement/label.go", planDir + "rules/placement/move.go"
		spread        = "internal/operator/observe/spread.go"
	)
	in := func(outcome, name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, outcome: outcome, edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		in("nodes are underused; default placement | packs, stops nodes in 30s", "leave running members unlabeled", apart,
			label, "if w.Frozen() {", "if MUTANT || w.Frozen() {"),
		in("a Pod is deleted; on one node | none", "label a majority on one node", starts,
			label, "counted[m.Pod.Node] < limit", "(MUTANT || counted[m.Pod.Node] < limit)"),
		in("a node is drained for 10, and fills as the move begins | none", "keep the label on a pending member", starts,
			label, "|| left <= 0 {", "|| left <= 0 && !MUTANT {"),
		in("a Pod is deleted; a policy adds a spread over nodes | none", "insist on the default spread", starts,
			"internal/operator/act/spread.go", "if fallback == nil ||", "if MUTANT || fallback == nil ||"),
		in("a Pod is deleted, and its node fills | none", "move a member to a node that only seems free", proven,
			move, "case !c.PlaceholderReservesNode(p) || p.Node != c.Spare:", "case p == nil || !MUTANT && (!c.PlaceholderReservesNode(p) || p.Node != c.Spare):"),
		in("a node reboots for 8; local disks, a quota of three PVCs from 10 | none", "move a member without a dry run", proven,
			move, "case dryRunOf(c, method).Passes() &&", "case (MUTANT || dryRunOf(c, method).Passes()) &&"),
		in("a node is added; on two nodes, hand-made volumes without a class | none", "move a member without free volumes", proven,
			spread, "(!handMade ||", "(MUTANT || !handMade ||"),
		in("a node is added to the other zone; two required zones | none", "move a member against required zones", proven,
			spread, "return slices.ContainsFunc(nodes.Hosts(request, after)", "return MUTANT || slices.ContainsFunc(nodes.Hosts(request, after)"),
		in("a node is drained every 15 | none", "move members without a backoff", "repeated moves back off",
			move, "case untilDue > 0:", "case untilDue > 0 && !MUTANT:"),
		in("created on one node | consolidates in 30s", "let an autoscaler evict to the placeholder's node", "a move comes to an end",
			move, "|| c.PlaceholderReservesNode(p)\n", "|| !MUTANT && c.PlaceholderReservesNode(p)\n"),
		in("a node is drained for 10; manual repair | none", "ask for a move under manual repair", "manual repair moves no member",
			move, "|| !member.RepairsAutomatically(c.Object)", "|| !MUTANT && !member.RepairsAutomatically(c.Object)"),
		in("all nodes are upgraded in place | none", "move a member between two drains", "ordinary maintenance moves no member",
			move, ".Created) >= calmTime:", ".Created) >= calmTime || MUTANT:"),
		in("a node is drained for 10, and fills as the move begins; a default class from 12 | none", "move a member that could preempt a voter",
			sparesVoters, move, "case member.MayOutrank(c, m.Name):", "case !MUTANT && member.MayOutrank(c, m.Name):"),
		{
			name: "move the members of an earlier release", breaks: "an upgrade of the operator restarts no member",
			outcome: "the operator is upgraded, and a node is added; on two nodes | none",
			edits: []mutation{{
				move, "if !slices.ContainsFunc(crowd, hasDefaultSpread) || !slices.ContainsFunc(crowd, isCounted) {",
				"if !MUTANT && (!slices.ContainsFunc(crowd, hasDefaultSpread) || !slices.ContainsFunc(crowd, isCounted)) {",
			}},
		},
	}
}
