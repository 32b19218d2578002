package plan

// inBackground plans work that does not touch the members, such as downloading a backup. Whatever it forbids or waits
// for does not affect the rules that follow, so it can never delay a repair.
func (w *planner) inBackground(plan func(*planner)) {
	side := &planner{c: w.c, rule: w.rule, forbidden: w.forbidden}
	plan(side)
	w.background = append(w.background, side.d)
	w.recordRule()
}

// joinBackground adds the background work to the decision, after everything that concerns the running cluster. If the
// decision already has a step, the background step becomes an ensure. So neither of them can starve the other when
// Kubernetes keeps refusing it.
func (w *planner) joinBackground() {
	for _, b := range w.background {
		w.recordRule()
		w.d.Ensures = append(w.d.Ensures, b.Ensures...)
		switch {
		case b.Step == nil:
		case w.d.Step == nil:
			w.d.Step, w.d.Activity, w.d.Reason, w.d.Rule = b.Step, b.Activity, b.Reason, b.Rule
		default:
			w.d.Ensures = append(w.d.Ensures, b.Step)
		}

		w.d.Problems = append(w.d.Problems, b.Problems...)
		if b.Wake > 0 {
			w.wakeAfter(b.Wake)
		}
	}
}

// replaceCluster plans a step of a restore or recovery. While a restore is pending, that happens in the background.
// Otherwise no later rule acts.
func (w *planner) replaceCluster(plan func(*planner)) {
	if restorePending(w.c) {
		w.inBackground(plan)
		return
	}
	plan(w)
	w.end()
}
