package plan

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// keptRebound names the rebound volumes of replaced members. The operator did not put the data there, so it never
// deletes them.
func keptRebound(c *state.Cluster, report reporter) {
	var kept []string
	for _, v := range c.Leftovers.Volumes {
		if v.Rebound() && v.Retired && !v.Terminating {
			kept = append(kept, v.Name)
		}
	}
	if len(kept) > 0 {
		report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"these restored PVCs are no longer used, and you can delete them: "+abbreviate(kept)))
	}
}
