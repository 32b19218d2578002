package canary

import (
	"encoding/json"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// mayAskForNode reports whether an edited spec needs a new node, and has not had its attempt. In a pool that adds none,
// every unrelated edit would otherwise stop a member for ten minutes.
func mayAskForNode(c *state.Cluster) bool {
	return templates.AnyColocated(c) && c.Latch.Canaries.NoNodeFor != separationHash(c)
}

// separationHash identifies an attempt to move the members apart. Other rules or a requested restart begin a new one.
func separationHash(c *state.Cluster) string {
	rules, err := json.Marshal(member.Separation(c.Object))
	if err != nil {
		panic(err) // API types can always be encoded
	}
	return member.TemplateHash(string(rules) + ptr.Deref(c.Object.Spec.RestartedAt, ""))
}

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
