package act

import (
	"context"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan"
)

// Decide plans the next step. If that step depends on the connections between followers, it reads them and plans again.
// Only a decision from here may be executed.
func (e *Executor) Decide(ctx context.Context, c *state.Cluster) plan.Decision {
	d := plan.Next(c)
	if !d.NeedsLinks {
		return d
	}
	e.Observer.AddLinks(ctx, c)
	return plan.Next(c)
}
