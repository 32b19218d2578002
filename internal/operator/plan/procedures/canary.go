package procedures

import (
	"fmt"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// MakeCanary reports whether a rollout may change the member now. For an unproven template, the latch must first name
// it as the only canary. Otherwise it would come back unchanged.
func MakeCanary(w *planner.Planner, m state.Member, activity string) bool {
	c, stored := w.Cluster, w.StoredLatch
	if isCanary := c.Latch.Canaries.Has(m.Name); isCanary || !member.Unproven(c) || templates.RolloutHeld(c) {
		return stored.Template == c.Latch.Template && stored.Canaries.Has(m.Name) == isCanary
	}
	if other := templates.OtherCanary(c, m); other != "" {
		w.Report(reasons.Wait(activity, fmt.Sprintf("%s will be changed once %s has been healthy with the new template "+
			"for %s (spec.minReadySeconds)", m.Name, other, c.MinReady())).Of(m.Name))
		return false
	}
	canaries := &c.Latch.Canaries
	canaries.Members, canaries.Rescued, canaries.Since = []string{m.Name}, false, c.Now
	SaveCanaries(w)
	return false
}

// SaveCanaries stores the planner's copy of the record, with one write for each decision.
func SaveCanaries(w *planner.Planner) {
	w.ReplaceEnsure(steps.RecordTemplate{Template: w.Cluster.Latch.Template, Canaries: w.Cluster.Latch.Canaries})
}
