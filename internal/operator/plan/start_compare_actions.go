package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

func hashedVoters(c *state.Cluster) []state.Member {
	return slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return m.Hash == nil })
}

// passedComparison returns the members whose data agrees with the others', or is not compared at all.
func passedComparison(c *state.Cluster) []state.Member {
	switch hashed := hashedVoters(c); {
	case slices.ContainsFunc(c.Voters(), state.Member.TooLargeToCompare):
		return c.Uncompared()
	case len(hashed) < 2:
		return slices.DeleteFunc(c.Uncompared(), func(m state.Member) bool { return !m.Pod.AfterCleanStop })
	case c.Agreeing() == len(hashed) && !state.RevisionsConflict(hashed):
		return hashed
	default:
		return nil
	}
}

func (w *planner) recordCompared(members []state.Member) {
	large := slices.ContainsFunc(w.c.Voters(), state.Member.TooLargeToCompare)
	for _, m := range members {
		if p := m.Pod; p != nil && p.AwaitsComparison && !p.Terminating {
			w.ensure(steps.RecordCompared{Member: m.Name, PodUID: p.UID, Container: p.ContainerID, TooLarge: large})
		}
	}
}
