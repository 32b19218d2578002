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

// MayChangeOrMakeCanary reports whether a rollout may change the member now. If the spec is not known to work yet, the
// member must first be recorded as the only member that tries it (the canary), and MayChangeOrMakeCanary adds the step
// for that. Otherwise the member would restart with its old settings.
func MayChangeOrMakeCanary(w *planner.Planner, m state.Member, activity string) bool {
	c, stored := w.Cluster, w.StoredLatch
	if isCanary := c.Latch.Canaries.Has(m.Name); isCanary || !member.Unproven(c) || templates.RolloutHeld(c) {
		return stored.Template == c.Latch.Template && stored.Canaries.Has(m.Name) == isCanary
	}
	if other := templates.OtherCanary(c, m); other != "" {
		w.Report(reasons.Wait(activity, fmt.Sprintf("%s will be changed once %s has been healthy with the new template "+
			"for %s (spec.minReadySeconds)", m.Name, other, c.MinReadyDuration())).Of(m.Name))
		return false
	}
	canaries := &c.Latch.Canaries
	canaries.Members, canaries.Rescued, canaries.Since = []string{m.Name}, false, c.Now
	SaveCanaries(w)
	return false
}

// SaveCanaries adds a step that stores the planner's copy of the proven template and the canaries. Repeated calls in a
// decision result in one write.
func SaveCanaries(w *planner.Planner) {
	w.ReplaceEnsure(steps.RecordTemplate{Template: w.Cluster.Latch.Template, Canaries: w.Cluster.Latch.Canaries})
}
