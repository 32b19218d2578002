package canary

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// learnerTryingNewAntiAffinity names a learner that is about to get its Pod, and tries the spec's new anti-affinity or
// spread constraints although the rollout is on hold. It is empty if there is none, or if the spec has just failed.
func learnerTryingNewAntiAffinity(c *state.Cluster) string {
	l := templates.LearnerAwaitingSpread(c)
	if l == nil || l.Pod != nil || !templates.SpecValid(c) {
		return ""
	}
	if at, retried := templates.RolloutRetryAt(c.Latch.Canaries); !c.Latch.Canaries.Has(l.Name) &&
		(!retried || c.Now.Before(at)) {
		return ""
	}
	return l.Name
}

// explainAntiAffinityConflict adds to the problem p of a held rollout why the voter could not restart with the new
// anti-affinity or spread constraints, and what to do.
func explainAntiAffinityConflict(w *planner.Planner, p reasons.Problem, m state.Member) reasons.Problem {
	c, move := w.Cluster, m.Volume.PV.Move
	if templates.RolloutAwaitsNewNodes(c) {
		return explainWaitForNewNode(w, p, m)
	}
	if move.NodeClosed && !move.NewNodeHelps {
		return p.Then(m.Name + " could not restart, because its node " + m.NodeName() + " takes no new Pods now")
	}
	p = p.Then(m.Name + " could not restart: the required anti-affinity or spread constraints allow no node that can " +
		"attach its volume")
	if move.NewNodeHelps {
		return p.Do(reasons.AddNodeOrRetry.With(m.Name, c.Object.Name, c.Object.Namespace))
	}
	return p.Do(reasons.SeparateMember.With(c.Object.Name, m.Name, c.Object.Namespace))
}

// explainWaitForNewNode adds to the problem p of a held rollout that a member needs a new node, which a placeholder Pod
// asks for. It asks the user to act only once an autoscaler has had time to add the node.
func explainWaitForNewNode(w *planner.Planner, p reasons.Problem, colocated state.Member) reasons.Problem {
	c, m := w.Cluster, colocated
	lacksNode := func(m state.Member) bool {
		return c.PlaceholderOf(m.Name) != nil && !c.PlaceholderReservesNode(c.PlaceholderOf(m.Name))
	}
	if i := slices.IndexFunc(c.Members, lacksNode); i >= 0 {
		m = c.Members[i]
	}
	needs := m.Name + " needs a new node to run apart from the other members"
	if request := nodes.DescribePlaceholder(c, m); request != "" {
		needs += ". " + request
	}
	var due time.Time
	if pod := c.PlaceholderOf(m.Name); pod != nil {
		due = pod.Created.Add(nodes.ArrivalTime)
	} else if c.PlaceholderRefusal == "" || nextVoterToTriggerAutoscaler(c) != nil {
		return p.Then(needs)
	}
	if c.Now.Before(due) {
		awaited := reasons.AwaitedMember.With(needs).About(m.Name)
		awaited.Deadline = due
		w.WaitUntil(due)
		w.Report(awaited.Then("The rollout stops no member until then").ShownAs(v1alpha1.ReasonRollingOut, needs))
		return p
	}
	return p.Then(needs).Do(reasons.AddNodeToSeparate.With(m.Name))
}
