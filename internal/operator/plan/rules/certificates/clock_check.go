package certificates

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckClockSkew warns while the operator and the API server disagree about the time.
func CheckClockSkew(c *state.Cluster, report planner.Reporter) {
	switch {
	case c.ClockSkew > 0:
		report(reasons.ClockSkew.With(c.ClockSkew.String() + " ahead of"))
	case c.ClockSkew < 0:
		report(reasons.ClockSkew.With(c.ClockSkew.Abs().String() + " behind"))
	}
}
