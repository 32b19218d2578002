package plan

import (
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// provenTuning returns the record of a running member whose extra flags and variables m must start with, because
// another member is still trying the spec's. It is empty if m gets the spec's.
// Invariant: while a member runs with the former ones, flags that etcd rejects stop at most one voter, even if the Pods
// of others are deleted meanwhile.
func provenTuning(c *state.Cluster, m state.Member) string {
	if m.Learner || c.Ephemeral() {
		return "" // no voter starts with them before a learner has
	}
	asked := member.Applied(c.Object, c.Version())
	proven, tried := "", false
	for _, other := range c.Members {
		switch p := other.Pod; {
		case p == nil:
			tried = tried || !other.Learner && other.Slot < m.Slot && m.Pod == nil // both start in one step
		case !member.SameTuning(p.Applied, asked):
			if other.Probe.Answered {
				proven = p.Applied
			}
		case other.Probe.Answered, other.Slot == m.Slot:
			return ""
		default:
			tried = true
		}
	}
	if !tried {
		return ""
	}
	return proven
}
