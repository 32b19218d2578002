package settings

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckIgnoredInput reports input that the operator ignored: a member's metrics that are too large, and Helm releases
// that it could not decode.
func CheckIgnoredInput(c *state.Cluster, report planner.Reporter) {
	for _, m := range c.Members {
		if m.MetricsTooLarge {
			report(reasons.MetricsTooLarge.With("").Of(m.Name))
		}
	}
	for _, a := range c.Aliases {
		if a.ReleaseErr != "" {
			report(reasons.HelmReleaseUnreadable.With(a.ReleaseErr))
		}
	}
}
