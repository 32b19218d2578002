package sim

// lostNodeActions take the nodes of a majority of the voters down: they are deleted, with volumes that cannot be
// attached, or merely unreachable. An administrator confirms that some are off, and any may come back at any time.
func lostNodeActions(w *world) []action {
	lost := func(r *draws, do func(node string)) {
		if len(w.losses.nodes) > 0 {
			do(pick(r, "node", w.losses.nodes))
		}
	}
	loseNodes := func(r *draws) {
		w.loseNodes(number(r, "spared", 0, 2), func() nodeLoss {
			return pick(r, "how", []nodeLoss{nodeDeleted, nodeDeleted, nodeEmptied, nodeSilent})
		})
	}
	return []action{
		{"a majority loses its nodes", 4, durable | sameUsers, func(r *draws) {
			loseNodes(r)
			if flip(r, "for long") {
				w.waitForNodes()
			}
		}},
		{"the wait for a lost node runs out", 4, durable | sameUsers, func(*draws) { w.waitForNodes() }},
		{"an administrator vouches that a lost node is off", 4, durable | sameUsers, func(r *draws) {
			lost(r, func(node string) { w.fenceNode(node, flip(r, "deleted")) })
		}},
		{"a lost node comes back", 4, durable | sameUsers, func(r *draws) { lost(r, w.rejoin) }},
		{"a lost node comes back while the cluster is recovered", 4, durable | sameUsers, func(r *draws) {
			loseNodes(r)
			w.waitForNodes()
			w.agree(completely)
			w.workFor(drawPeriod(r, w, 1, 15))
			lost(r, w.rejoin)
		}},
		{"the user agrees to a recovery without the lost nodes", 4, durable | sameUsers, func(r *draws) { drawConsent(r, w) }},
	}
}
