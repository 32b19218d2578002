package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// makeCanary reports whether a rollout may change the member now. For an unproven template, the latch must first name
// it as the only canary. Otherwise it would come back unchanged.
func (w *planner) makeCanary(m state.Member, activity string) bool {
	c, stored := w.c, w.StoredLatch
	if isCanary := c.Latch.Canaries.Has(m.Name); isCanary || !member.Unproven(c) || rolloutHeld(c) {
		return stored.Template == c.Latch.Template && stored.Canaries.Has(m.Name) == isCanary
	}
	if other := otherCanary(c, m); other != "" {
		w.report(reasons.Wait(activity, fmt.Sprintf("%s will be changed once %s has been healthy with the new template "+
			"for %s (spec.minReadySeconds)", m.Name, other, c.MinReady())).Of(m.Name))
		return false
	}
	canaries := &c.Latch.Canaries
	canaries.Members, canaries.Rescued, canaries.Since = []string{m.Name}, false, c.Now
	w.saveCanaries()
	return false
}

// saveCanaries stores the planner's copy of the record, with one write for each decision.
func (w *planner) saveCanaries() {
	w.ensureOnly(steps.RecordTemplate{Template: w.c.Latch.Template, Canaries: w.c.Latch.Canaries})
}
