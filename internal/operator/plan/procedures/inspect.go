package procedures

import (
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// RunInspections starts the Pods that an examination needs to read volumes and archives. It deletes those whose reports
// are outdated, which all are once a formed cluster serves.
func RunInspections(w *planner.Planner, e quorumloss.Examination) {
	c := w.Cluster
	for _, s := range e.ToInspect {
		w.Ensure(s)
	}
	serves := c.Formed() && c.Etcd.Serving
	for _, i := range c.Inspections {
		if !i.Terminating && (serves || i.Orphaned || slices.Contains(e.StalePods, i.Pod)) {
			w.Ensure(steps.DeleteHelper{Name: i.Pod, UID: i.UID})
		}
	}
	if e.Wake > 0 {
		w.WakeAfter(e.Wake)
	}
}
