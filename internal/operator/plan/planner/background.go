package planner

// InBackground plans work that does not touch the members, such as downloading a backup. Whatever it forbids or waits
// for does not affect the rules that follow, so it can never delay a repair.
func (w *Planner) InBackground(plan func(*Planner)) {
	side := &Planner{Cluster: w.Cluster, rule: w.rule, forbidden: w.forbidden}
	plan(side)
	w.background = append(w.background, side.d)
	w.RecordRule()
}

// MergeBackgroundWork adds the background work to the decision, after everything that concerns the running cluster. If
// the decision already has a step, the background step is added to Decision.Ensures. So a step that Kubernetes keeps
// refusing cannot starve the other step.
func MergeBackgroundWork(w *Planner) {
	for _, b := range w.background {
		w.RecordRule()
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
			w.WakeAfter(b.Wake)
		}
	}
}
