package placement

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// LabelApart decides which Pods the default spread constraint counts; see member.KeptApart. The extra member of a
// relocation is never counted, so that its successor can join it on the free node.
//
// Invariant: the counted Pods on a node are no majority, so the constraint bars no Pod without the label from any node.
func LabelApart(w *planner.Planner) {
	c := w.Cluster
	if w.Frozen() {
		return
	}
	limit, counted := 0, map[string]int{}
	if slices.ContainsFunc(c.Members, hasDefaultSpread) {
		limit = max(1, min(c.Replicas(), c.VoterCount())/2)
	}
	for _, p := range c.Leftovers.Pods {
		counted[p.Node] += state.OneIf(p.Counted && !p.Terminating)
	}
	members := c.MembersWith(func(m state.Member) bool { return m.Pod != nil && !m.Pod.Terminating })
	slices.SortStableFunc(members, func(a, b state.Member) int { // a Pod keeps its label
		return state.OneIf(b.Pod.Counted) - state.OneIf(a.Pod.Counted)
	})
	for _, m := range members {
		wanted := counted[m.Pod.Node] < limit && !health.IsTemporaryExtra(c, m)
		if m.Pod.Node == "" {
			wanted = awaitsFreeNode(w, *m.Pod)
		}
		counted[m.Pod.Node] += state.OneIf(wanted)
		if wanted != m.Pod.Counted {
			w.Ensure(steps.LabelApart{Member: m.Name, PodUID: m.Pod.UID, Apart: wanted})
		}
	}
}

// awaitsFreeNode reports whether a pending Pod keeps its label. Only a member that is being moved has one so early.
//
// Invariant: a moved member whose room was taken returns to the crowded node.
func awaitsFreeNode(w *planner.Planner, p state.Pod) bool {
	left := drift.SchedulingTime - w.Cluster.Now.Sub(p.Created).Abs()
	if !p.Counted || left <= 0 {
		return false
	}
	w.WakeAfter(left)
	return true
}

func hasDefaultSpread(m state.Member) bool { return m.Pod != nil && m.Pod.DefaultSpread }
