package canary

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// reportAwaitedNode says how long a canary is left pending, so that an autoscaler can add a node for it.
func reportAwaitedNode(w *planner.Planner) {
	c := w.Cluster
	if !templates.AnyColocated(c) || c.Latch.Canaries.Rescued {
		return
	}
	for _, m := range c.Members {
		if !c.Latch.Canaries.Has(m.Name) || m.Pod == nil || m.Pod.Node != "" {
			continue
		}
		p := reasons.AwaitedMember.With(m.Name + " needs a new node to run apart from the other members").About(m.Name)
		p.Deadline = turnEnd(c, m.Pod.Created, slowStart)
		w.Report(p.Then("Unless an autoscaler or you add one, it returns to the last template that worked after " +
			p.Deadline.UTC().Format(time.RFC3339)).Blocking())
	}
}

// separationAdvice is the action for a voter that holds the rollout.
func separationAdvice(c *state.Cluster, m state.Member) reasons.Action {
	if m.Volume.PV.NewNodeHelps {
		return reasons.AddNodeOrRetry.With(m.Name, c.Object.Name, c.Object.Namespace)
	}
	return reasons.SeparateMember.With(c.Object.Name, m.Name, c.Object.Namespace)
}
