package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// finishDrains gives members their clients back when a rule, such as paused, has ended the evaluation before the rules
// that normally do. It stops and starts nothing, and applies no edit of the spec.
//
// Invariant: a healthy member does not stay out of the Services because of a step that no longer continues.
func finishDrains(w *planner) {
	c := w.c
	if !w.hasEnded() || !c.Formed() || c.NamespaceDeleting || !c.Object.DeletionTimestamp.IsZero() {
		return
	}
	if slices.ContainsFunc(c.Members, state.Member.AwaitsDefragmentation) {
		w.recordCompared(passedComparison(c))
		w.readmit(0)
	}
	if w.ensures(steps.ApplyServices{}) {
		return // the rule keep has done the rest
	}
	for _, m := range c.Members {
		if m.Pod != nil && m.Pod.Withdrawn {
			w.labelRole(m)
		}
	}
	if c.Steered {
		w.reopenServices()
	}
}

// reopenServices ends the avoidance of the members that are neither slow nor being defragmented. It begins none.
func (w *planner) reopenServices() {
	var avoid []int
	for _, m := range w.c.Members {
		switch {
		case m.Avoided && (m.Slowness.Outlier || m.AwaitsDefragmentation()):
			avoid = append(avoid, m.Slot)
		case m.Pod != nil && !m.Pod.Terminating && m.Pod.Clients != state.ClientsAllowed:
			w.ensure(steps.LabelForClients{Member: m.Name, PodUID: m.Pod.UID, Clients: state.ClientsAllowed})
		}
	}
	w.ensure(steps.ReopenServices{Avoid: avoid})
}
